import { defineCommand } from "../../command.ts";
import { switchFlag } from "../../flags/flag.ts";

export const leave = defineCommand({
  name: "leave",
  usage: "[OPTIONS]",
  summary: "Leave the swarm",
  details:
    "The node's tasks are stopped and rescheduled on other nodes. Demote a manager first, so " +
    "that it no longer counts towards the quorum.",
  examples: [
    ["skein leave", "Leave, on a worker"],
    ["skein leave --force", "Leave although this node is a manager"],
  ],
  seeAlso: [
    "skein node demote   make a manager a worker first",
    "skein node rm       remove a node that has left (on a manager)",
  ],
  arity: { least: 0, most: 0 },
  flags: {
    force: switchFlag("force", "Leave even if the swarm loses its quorum or state", {
      short: "f",
    }),
  },
  run: async ({ client, stdout }, { force = false }) => {
    await client.post("/swarm/leave", undefined, force ? { query: { force: 1 } } : {});
    stdout.write("Node left the swarm.\n");
  },
});
