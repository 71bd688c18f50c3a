import { findNode, nodePath, updateNode } from "../../cli/client/nodes.ts";
import {
  defineCommand,
  entryOf,
  refuse,
  PLAN_FLAG,
  type CommandContext,
  type CommandGroup,
} from "../../cli/command.ts";
import type { Node, NodeSpec } from "../../cli/engine-api/node.ts";
import type { Info } from "../../cli/engine-api/system.ts";
import type { Task } from "../../cli/engine-api/task.ts";
import { forEachItem, gather } from "../../cli/exit.ts";
import { filterFlag, filterQuery } from "../../cli/flags/filter-flag.ts";
import { switchFlag } from "../../cli/flags/flag.ts";
import { faultsOf } from "../../cli/format/objects/node-finding.ts";
import { printListing } from "../../cli/format/listing.ts";
import { escapeForTerminal } from "../../cli/format/terminal-text.ts";
import { nodePretty } from "../../cli/format/objects/node-pretty.ts";
import { nodeRow, nodeStyle, sortNodes } from "../../cli/format/objects/node-rows.ts";
import { demoteNode } from "../../cli/progress/wait-successor.ts";
import { volumesAt } from "../../features/volumes/cli/volume-client.ts";
import { nameTasks } from "../../cli/client/task-names.ts";
import { LISTING_FLAGS, printTasks, TASK_LISTING_FLAGS } from "../../cli/format/listing-flags.ts";
import { showPlan } from "../../cli/plan/show-plan.ts";
import { INSPECT_FLAGS, inspection } from "../../cli/objects/inspection.ts";
import { adviseDemotion } from "../advice/demotion.ts";
import { planUpdates, update, type ROLES } from "../nodes/update.ts";
import { checkRetireFlags, RETIRE_FLAGS } from "../../features/hosts/cli/retire-flags.ts";

const ANY_NUMBER = Infinity;

const list = defineCommand({
  name: "ls",
  aliases: ["list"],
  usage: "[OPTIONS]",
  summary: "List nodes in the swarm",
  details:
    "The current node is marked with *. A warning below the table names each host with a fault.",
  examples: [
    ["skein node ls", "All nodes"],
    ["skein node ls --filter role=manager", "The managers"],
    ["skein node ls --format '{{.Hostname}} {{.Status}}'", "Two columns, for a script"],
  ],
  seeAlso: [
    "skein node ps        list the tasks of a node",
    "skein node inspect   show the details of a node",
  ],
  arity: { least: 0, most: 0 },
  flags: {
    filter: filterFlag(["id", "label", "membership", "name", "node.label", "role"]),
    ...LISTING_FLAGS,
  },
  run: async (context, { filter, quiet = false, format }) => {
    const { client, stdout, stderr } = context;
    const nodes = sortNodes(await client.get<Node[]>("/nodes", { filters: filterQuery(filter) }));
    if (quiet) {
      stdout.write(nodes.map(({ ID: id }) => `${id}\n`).join(""));
      return;
    }
    const info = await client.get<Info>("/info");
    const rows = nodes.map((each) => nodeRow(each, info));
    printListing(stdout, rows, nodeStyle(rows, stdout.isTerminal), format);
    if (format !== undefined) return;
    for (const text of Object.values(await faultsOf(context, nodes)))
      stderr.write(`WARNING: ${escapeForTerminal(stderr, text)}\n`);
  },
});

const inspect = defineCommand({
  name: "inspect",
  usage: "[OPTIONS] self|NODE [NODE...]",
  summary: "Display detailed information on one or more nodes",
  examples: [
    ["skein node inspect --pretty self", "Show the current node in human-readable form"],
    ["skein node inspect --format '{{.Status.Addr}}' worker1", "One value, for a script"],
  ],
  seeAlso: ["skein node update   change labels, role or availability"],
  arity: { least: 1, most: ANY_NUMBER },
  flags: INSPECT_FLAGS,
  run: inspection(findNode, async (nodes, context) => {
    const faults = escapeForTerminal(context.stdout, await faultsOf(context, nodes));
    return nodes.map((each) => nodePretty({ ...each, fault: faults[each.ID] })).join("\n");
  }),
});

const promote = defineCommand({
  name: "promote",
  usage: "[OPTIONS] NODE [NODE...]",
  summary: "Promote one or more nodes to manager in the swarm",
  details: "Use an odd number of managers: three tolerate one failure, and five tolerate two.",
  examples: [["skein node promote worker1 worker2", "Promote two workers"]],
  seeAlso: ["skein node demote   make a manager a worker"],
  arity: { least: 1, most: ANY_NUMBER },
  flags: { plan: PLAN_FLAG },
  run: async (context, { plan = false }, names) =>
    setRoles(context, names, {
      plan,
      role: "manager",
      done: (name) => `Node ${name} promoted to a manager in the swarm.`,
    }),
});

const demote = defineCommand({
  name: "demote",
  usage: "[OPTIONS] NODE [NODE...]",
  summary: "Demote one or more nodes from manager in the swarm",
  details:
    "The node keeps running tasks as a worker. After a promotion, the command waits up to a " +
    "minute for the new manager.",
  examples: [["skein node demote manager3", "Make a manager a worker"]],
  seeAlso: [
    "skein node promote   make a worker a manager",
    "skein node rm        remove a node permanently",
  ],
  arity: { least: 1, most: ANY_NUMBER },
  flags: { plan: PLAN_FLAG },
  run: async (context, { plan = false }, names) =>
    setRoles(context, names, {
      plan,
      role: "worker",
      done: (name) => `Manager ${name} demoted in the swarm.`,
    }),
});

const ps = defineCommand({
  name: "ps",
  usage: "[OPTIONS] [NODE...]",
  summary: "List tasks running on one or more nodes, defaults to current node",
  examples: [
    ["skein node ps", "Tasks of the current node"],
    ["skein node ps --filter desired-state=running worker1", "Hide finished tasks"],
  ],
  seeAlso: ["skein service ps   list the tasks of a service"],
  arity: { least: 0, most: ANY_NUMBER },
  flags: { filter: filterFlag(["desired-state", "id", "label", "name"]), ...TASK_LISTING_FLAGS },
  run: async (context, flags, names) => {
    const { client } = context;
    const { found, failure } = await gather(names.length === 0 ? ["self"] : names, async (name) => {
      const { ID: id } = await findNode(client, name);
      const filters = filterQuery([...(flags.filter ?? []), ["node", id]]);
      return client.get<Task[]>("/tasks", { filters });
    });
    const named = await nameTasks(client, found.flat(), { resolve: flags.noResolve !== true });
    if (!failure || named.length > 0) printTasks(context, named, flags);
    if (failure) throw failure;
  },
});

const remove = defineCommand({
  name: "rm",
  aliases: ["remove"],
  usage: "[OPTIONS] NODE [NODE...]",
  summary: "Remove one or more nodes from the swarm",
  details:
    "The node must be down, so run 'leave' on it first. Demote a manager before removing it. " +
    "--move-volumes does all that for a running node, after moving its volumes, also unused ones. " +
    "It shows a plan and asks. After an interruption, run it again.",
  examples: [
    ["skein node rm worker1", "Remove a node that has left"],
    ["skein node rm --move-volumes host2", "Retire a running host, and keep its data"],
    ["skein node rm --force worker1", "Remove a running node and revoke its access"],
  ],
  seeAlso: [
    "skein leave         run this on the node first",
    "skein node demote   demote a manager first",
  ],
  arity: { least: 1, most: ANY_NUMBER },
  flags: {
    force: switchFlag(
      "force",
      "Remove a node that is not down. With --move-volumes: even if data or tasks cannot move",
      { short: "f" },
    ),
    ...RETIRE_FLAGS,
    yes: switchFlag("yes", "Accept the plan of --move-volumes without a question", { short: "y" }),
    plan: PLAN_FLAG,
  },
  run: async (context, flags, names) => {
    checkRetireFlags(flags);
    if (flags.moveVolumes === true) {
      if (names.length > 1) refuse("--move-volumes retires one node at a time: name only one");
      return (await import("../nodes/retire.ts")).removeRunning(context, flags, names[0] ?? "");
    }
    const { force = false, plan = false } = flags;
    const { client, stdout, stderr, program } = context;
    if (plan) return showPlan(context, { Nodes: names.map((ID) => ({ ID, Force: force })) });
    await forEachItem(names, async (name) => {
      const volumes = await volumesAt(client, name);
      await client
        .delete(nodePath(name), force ? { force: 1 } : {})
        .catch((error: unknown) => adviseDemotion(client, name, error));
      stdout.write(`${name}\n`);
      for (const { name: volume, path, backup, standby } of escapeForTerminal(stderr, volumes)) {
        const ways = standby?.copiedMs
          ? `"${program} volume failover"`
          : (backup ? `"${program} volume restore --lost", ` : "") +
            `"${program} volume import", "${program} volume choose" or "${program} volume forget"`;
        stderr.write(
          `WARNING: volume ${volume}${path ? ` (${path})` : ""} was on ${name}. Its tasks wait until you run ${ways}\n`,
        );
      }
    });
  },
});

export const node: CommandGroup = {
  name: "node",
  summary: "Add, list, change, upgrade, reboot and remove nodes",
  commands: [
    ...[list, inspect, ps, update, promote, demote, remove].map(entryOf),
    {
      name: "add",
      summary: "Install Skein on hosts over SSH, and join them",
      load: async () => (await import("../../features/hosts/cli/node-add.ts")).add,
    },
    {
      name: "replace",
      summary: "Replace a node with a new host, and restore or move its volumes",
      load: async () =>
        (await import("../../features/backups/cli/node-replace.ts")).replaceCommand(
          (await import("../nodes/replace-running.ts")).replaceRunning,
        ),
    },
    {
      name: "drain",
      summary: "Move a node's tasks and data to other nodes, before maintenance",
      load: async () => (await import("../nodes/drain.ts")).drain,
    },
    {
      name: "reboot",
      summary: "Reboot hosts in turn, over SSH",
      load: async () =>
        (await import("../../features/hosts/cli/node-reboot.ts")).rebootCommand(
          await import("../../features/standby/cli/reboot-moves.ts"),
        ),
    },
    {
      name: "upgrade",
      summary: "Upgrade Skein on the nodes in turn, over SSH",
      load: async () => (await import("../../features/hosts/cli/upgrade.ts")).upgrade,
    },
    {
      name: "rebalance",
      summary: "Move tasks to emptier nodes, after a node has joined or returned",
      load: async () => (await import("../operations/rebalance.ts")).rebalance,
    },
    {
      name: "top",
      summary: "Show the cluster's problems and nodes, live",
      load: async () => (await import("../operations/top.ts")).top,
    },
  ],
};

interface RoleChange {
  readonly role: (typeof ROLES)[number];
  readonly done: (name: string) => string;
  readonly plan: boolean;
}

async function setRoles(
  context: CommandContext,
  names: readonly string[],
  { role, done, plan }: RoleChange,
): Promise<void> {
  const { client, stdout } = context;
  if (plan) return planUpdates(context, names, ({ Spec: spec }) => ({ ...spec, Role: role }));
  await forEachItem(names, async (name) => {
    let outcome = done(name);
    const change = ({ ID: id, Spec: spec }: Node): NodeSpec | undefined => {
      if (spec.Role !== role) return { ...spec, Role: role };
      outcome = `Node ${id} is already a ${role}.`;
      return undefined;
    };
    await (role === "worker"
      ? demoteNode(context, name, change)
      : updateNode(client, name, change));
    stdout.write(`${outcome}\n`);
  });
}
