# The tools of scripts/demo, scripts/check and scripts/test, for systems on which the scripts cannot install them.
FROM debian:12
COPY common.sh packages /tmp/scripts/lib/
RUN root=/tmp && . /tmp/scripts/lib/common.sh && want lab check lint page pods docker uml && rm -r /tmp/scripts
# The clone belongs to the host's user.
RUN git config --system safe.directory '*'
