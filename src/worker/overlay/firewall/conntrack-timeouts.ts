/**
 * Conntrack timeout of an unanswered connection attempt. The kernel's default is two minutes. If the
 * task's host has died, the next retry is balanced again, as is a new connection from the same port.
 */
export const UNANSWERED_S = 3;

/**
 * Timeout of a closed connection to a published port. When a container exits, Docker deletes its
 * conntrack entries one by one, by client address and port. A client may have reused the port of a
 * closed connection by then, for a connection to another task, and the deletion would break that
 * connection. A short timeout leaves few such stale entries.
 */
export const CLOSED_S = 3;

/**
 * Timeout of a silent connection that one side has closed. After the kernel's default of a minute,
 * a late answer would no longer be translated.
 */
export const HALF_CLOSED_S = 3_600;
