/* The DNS forwarder that stands in for the agent's name server. */
#ifndef FORWARDER_H
#define FORWARDER_H

#include <netinet/in.h>
#include <stdbool.h>

enum { SETTINGS_LIMIT = 16384 };

struct forwarder_settings {
    struct sockaddr_in address;
    /* In lower case, with a final dot. */
    char domain[256];
    /* IPv4 prefixes, each followed by a comma. */
    char clients[SETTINGS_LIMIT];
    char resolv_conf[4096];
};

/* Parses "ADDRESS PORT DOMAIN CLIENTS RESOLV-CONF", which is shorter than SETTINGS_LIMIT. */
bool forwarder_parse(const char *line, struct forwarder_settings *settings);

/* Serves until the process group is killed. Exits if the address cannot be bound. */
_Noreturn void forwarder_run(const struct forwarder_settings *settings);

#endif
