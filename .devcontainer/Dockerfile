# The tools of scripts/demo, scripts/check and scripts/test, for systems on which the scripts cannot install them.
FROM maven:3.10-eclipse-temurin-25 AS toolchain

FROM debian:12
COPY --from=toolchain /opt/java/openjdk /opt/jdk
COPY --from=toolchain /usr/share/maven /opt/maven
ENV JAVA_HOME=/opt/jdk PATH=/opt/jdk/bin:/opt/maven/bin:$PATH
COPY common.sh packages /tmp/scripts/lib/
RUN root=/tmp && . /tmp/scripts/lib/common.sh && want lab check lint page pods docker uml && rm -r /tmp/scripts
# The clone belongs to the host's user.
RUN git config --system safe.directory '*'
