import { err, ok } from "../../base/result.ts";
import { PATIENCE_LABEL, findPatienceError } from "../../model/labels/patience.ts";
import { choiceFlag, textFlag, valueFlag } from "./flag.ts";
import { parseListenAddress } from "../notation/node-address.ts";

export const AVAILABILITIES = ["active", "pause", "drain"] as const;

/** The flags that init and join share. */
export const ADDRESS_FLAGS = {
  advertiseAddr: textFlag(
    "advertise-addr",
    "Address advertised to other nodes: <ip|interface>[:port]",
  ),
  listenAddr: valueFlag(
    "listen-addr",
    "Address to listen on for other nodes: <ip|interface>[:port] (default 0.0.0.0:2377)",
    parseListenAddress,
    { takes: "address" },
  ),
  dataPathAddr: textFlag(
    "data-path-addr",
    "Address or interface for traffic between containers: <ip|interface>",
  ),
  availability: choiceFlag(
    "availability",
    "Initial availability of the node, default active",
    AVAILABILITIES,
  ),
} as const;

export const DEFAULT_LISTEN_ADDRESS = "0.0.0.0:2377";

export const PATIENCE_FLAG = valueFlag(
  "patience",
  "Time that tasks stay on a down node before they are replaced (initially 30s); services with " +
    "several replicas and no writable volume do not wait",
  (text) => {
    const value = text === "0" ? "0s" : text;
    const isValid = findPatienceError({ [PATIENCE_LABEL]: value }) === undefined;
    return isValid ? ok(value) : err("it must be a duration from 0s to 24h, such as 30s or 5m");
  },
  { takes: "duration" },
);
