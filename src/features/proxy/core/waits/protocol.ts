// What a proxy and its node's daemon share: files in the container's tmpfs, and HTTP on a socket there.

export const WAIT_DIRECTORY = "/tmp";
export const SOCKET_NAME = "skein-wait.sock";
/** With a service's ID, it names a file that exists while that service's site is away, and until its queue has left. */
export const FLAG_PREFIX = "skein-away-";

/** From a request's arrival. Below the 60 s after which many balancers and clients give up. */
export const WAIT_LIMIT_MS = 55_000;

export const QUESTIONS = [
  /** Before a writing request is forwarded. */
  "enter",
  /** The same for a site with `confirm`. The answer has the generation. */
  "begin",
  /** After the application has accepted that request. */
  "confirm",
  /** After a page has failed. */
  "again",
] as const;
export type Question = (typeof QUESTIONS)[number];

export interface Asked {
  readonly serviceId: string;
  /** Time since the request's arrival at the proxy. */
  readonly ageMs: number;
  readonly generation: string;
}

export interface Answer {
  /** "none" lets a failed page keep its error. */
  readonly verdict: "go" | "refuse" | "none";
  /** Time for which the request has waited for its site. */
  readonly waitedMs?: number;
  readonly generation?: string;
}
