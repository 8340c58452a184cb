/* Runs the DNS forwarder while no agent serves the name server's address. */
#ifndef STANDBY_H
#define STANDBY_H

/*
 * Loads the saved registration, and starts the forwarder if there is one. SIGCHLD must be ignored.
 * in_child runs in the forwarder's process, to close the caller's descriptors.
 */
void standby_start(void (*in_child)(void));

/* The connection to the agent, or -1. */
int standby_agent(void);

/* Adopts a new connection from an agent, and closes the previous one. */
void standby_on_connection(int connection);

/* Handles the requests that have arrived, or the end of the connection. */
void standby_on_input(void);

/* To be called when a new agent has started to accept Docker's calls. */
void standby_on_new_agent(void);

/* To be called about once a second. */
void standby_on_tick(void);

/* Returns when the forwarder's sockets are closed. */
void standby_stop(void);

#endif
