/*
 * Hands the DNS server's address over between the agent and the standby DNS forwarder (forwarder.c).
 *
 * An agent with a name server keeps a connection to this process. When the connection ends, the forwarder binds the address that
 * the agent had registered. Each request is one line, and is acknowledged with one octet once the forwarder's sockets are closed:
 *
 *   release                                            the agent is about to bind the address
 *   register ADDRESS PORT DOMAIN CLIENTS RESOLV-CONF   the agent listens there
 *   withdraw                                           the address is not the agent's
 *
 * The registration is saved in $STATE_DIRECTORY, so that containers have a name server right after a reboot.
 */
#define _GNU_SOURCE
#include "standby.h"

#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "forwarder.h"

static char file[PATH_MAX], registration[SETTINGS_LIMIT], input[SETTINGS_LIMIT];
static size_t input_length;
static int agent = -1;
static void (*close_inherited)(void);

/* The forwarder's process and process group, or 0. */
static pid_t forwarder;

static void start_forwarder(void)
{
    static struct forwarder_settings settings;
    if (forwarder || !forwarder_parse(registration, &settings))
        return;
    pid_t child = fork();
    if (child == 0) {
        setpgid(0, 0);
        prctl(PR_SET_NAME, "fastdp-standby");
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        close_inherited();
        forwarder_run(&settings);
    }
    if (child > 0) {
        setpgid(child, child);
        forwarder = child;
    }
}

/* The forwarder's workers hold its sockets too. As a subreaper, this process can wait for all of them. */
void standby_stop(void)
{
    if (forwarder && !kill(-forwarder, SIGKILL))
        while (waitpid(-forwarder, NULL, 0) > 0 || errno == EINTR)
            continue;
    forwarder = 0;
}

/* Replaces the registration; an empty one withdraws it. */
static void set_registration(const char *line)
{
    standby_stop();
    if (!strcmp(line, registration))
        return;
    strcpy(registration, line);
    unlink(file);
    if (!*line)
        return;
    FILE *saved = fopen(file, "w");
    if (!saved || (fprintf(saved, "%s\n", line) < 0) + fclose(saved))
        syslog(LOG_WARNING, "Cannot write %s: %m; after a reboot, containers have no name server until the agent runs", file);
}

void standby_start(void (*in_child)(void))
{
    const char *directory = getenv("STATE_DIRECTORY");
    snprintf(file, sizeof file, "%s/name-server", directory ? directory : "/run/fastdp");
    FILE *saved = fopen(file, "r");
    if (saved) {
        /* A line without a line feed was not written completely. */
        char *end = fgets(registration, sizeof registration, saved) ? strchr(registration, '\n') : NULL;
        *(end ? end : registration) = 0;
        fclose(saved);
    }
    close_inherited = in_child;
    prctl(PR_SET_CHILD_SUBREAPER, 1);
    start_forwarder();
}

int standby_agent(void) { return agent; }

void standby_on_connection(int connection)
{
    if (agent >= 0)
        close(agent);
    agent = connection;
    input_length = 0;
}

/* Requests of later versions are acknowledged and otherwise ignored. */
static void on_request(const char *line)
{
    static const char verb[] = "register ";
    if (!strcmp(line, "release"))
        standby_stop();
    else if (!strcmp(line, "withdraw"))
        set_registration("");
    else if (!strncmp(line, verb, strlen(verb)))
        set_registration(line + strlen(verb));
    send(agent, "\n", 1, MSG_NOSIGNAL | MSG_DONTWAIT);
}

void standby_on_input(void)
{
    ssize_t got = recv(agent, input + input_length, sizeof input - input_length, MSG_DONTWAIT);
    if (got < 0 && errno == EAGAIN)
        return;
    if (got <= 0) {
        standby_on_connection(-1);
        start_forwarder();
        return;
    }
    input_length += (size_t)got;
    for (char *end; (end = memchr(input, '\n', input_length));) {
        *end++ = 0;
        on_request(input);
        input_length -= (size_t)(end - input);
        memmove(input, end, input_length);
    }
}

/* An agent that has not connected by now has no name server, or is of a version that never requests the address. */
void standby_on_new_agent(void)
{
    if (agent < 0)
        set_registration("");
}

/* A forwarder that has exited could not bind the address. Unless an agent holds it, another program does, and keeps it. */
void standby_on_tick(void)
{
    if (!forwarder || waitpid(forwarder, NULL, WNOHANG) == 0)
        return;
    standby_stop();
    if (agent < 0)
        set_registration("");
}
