import { joinHostPort } from "../../../../base/notation/host-port.ts";
import { nameTasks } from "../../../../cli/client/task-names.ts";
import { defineCommand, refuse } from "../../../../cli/command.ts";
import type { Node } from "../../../../cli/engine-api/node.ts";
import type { Task } from "../../../../cli/engine-api/task.ts";
import { choiceFlag, switchFlag } from "../../../../cli/flags/flag.ts";
import { displayedImage } from "../../../../cli/format/image-name.ts";
import { LISTING_FLAGS } from "../../../../cli/format/listing-flags.ts";
import { JSON_ARRAY, printListing, type ListingStyle } from "../../../../cli/format/listing.ts";
import { sortTasks } from "../../../../cli/format/objects/task-rows.ts";
import { splitReference } from "../../../../model/images/reference.ts";
import { PROJECT_FLAGS } from "../project/project-flags.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { INDEX_FLAG, deployedService, runningTasks } from "../project/containers.ts";
import { findServices, replicasOf } from "./project-tasks.ts";
import { publishersOf } from "./ps-rows.ts";

export const port = defineCommand({
  name: "port",
  usage: "[OPTIONS] SERVICE PORT",
  summary: "Print the address at which a service's port is published",
  details:
    "0.0.0.0 stands for any node. A port with mode: host has the address of its task's node.",
  examples: [["skein compose port web 80", "Find the port that the cluster has chosen"]],
  seeAlso: ["skein compose ps   list all ports"],
  arity: { least: 2, most: 2 },
  flags: {
    ...PROJECT_FLAGS,
    index: INDEX_FLAG,
    protocol: choiceFlag("protocol", "Protocol of the port, default tcp", ["tcp", "udp", "sctp"]),
  },
  run: async (context, flags, [key = "", text = ""]) => {
    const wanted = text.includes("/") ? text : `${text}/${flags.protocol ?? "tcp"}`;
    const service = await deployedService(context, flags, key);
    const [task] = await runningTasks(context, service, flags.index);
    const all = publishersOf(service, task);
    const targets = all.map((each) => `${each.TargetPort}/${each.Protocol}`);
    const remedy =
      all.length > 0 ? `use one of ${[...new Set(targets)].join(", ")}` : "add it to ports";
    const { URL: bound, PublishedPort: published } =
      all[targets.indexOf(wanted)] ?? refuse(`${key} does not publish port ${wanted}: ${remedy}`);
    const isOnNode = task.Status.PortStatus?.Ports?.some(
      (each) => each.PublishedPort === published,
    );
    const node =
      isOnNode === true && bound === "0.0.0.0"
        ? await context.client.get<Node>(`/nodes/${task.NodeID ?? ""}`)
        : undefined;
    const address = node?.Status.Addr ?? bound;
    context.stdout.write(`${joinHostPort(address, published)}\n`);
  },
});

const IMAGE_STYLE: ListingStyle = {
  table: "{{.ContainerName}}\t{{.Repository}}\t{{.Tag}}\t{{.ID}}\t{{.Node}}",
  headings: {
    ContainerName: "CONTAINER",
    Repository: "REPOSITORY",
    Tag: "TAG",
    ID: "DIGEST",
    Node: "NODE",
  },
};

export const images = defineCommand({
  name: "images",
  usage: "[OPTIONS] [SERVICE...]",
  summary: "List the image of each replica",
  details: "An image is identified by its digest, which is the same on all nodes.",
  examples: [["skein compose images web", "See which version runs"]],
  seeAlso: ["skein image ls   list the images that the cluster stores"],
  arity: { least: 0, most: Infinity },
  flags: {
    ...PROJECT_FLAGS,
    format: LISTING_FLAGS.format,
    quiet: switchFlag("quiet", "Print only the digests", { short: "q" }),
  },
  run: async (context, { format, quiet = false, ...flags }, keys) => {
    const { client, stdout } = context;
    const { stack, services } = await findServices(context, flags, keys);
    const tasks = await listStackObjects<Task>(client, "tasks", stack);
    const replicas = services.flatMap((each) => replicasOf(each, tasks));
    const named = await nameTasks(client, replicas, { resolve: true, known: services });
    const rows = sortTasks(named).map(({ task, name, node }) => {
      const image = task.Spec.ContainerSpec?.Image ?? "";
      const [, repository, tag] =
        /^([^@]*?)(?::([^:/@]+))?(?:@.*)?$/.exec(displayedImage(image)) ?? [];
      const ID = splitReference(image).digest;
      return {
        ContainerName: name,
        Repository: repository ?? image,
        Tag: tag ?? "",
        ID,
        Node: node,
      };
    });
    // Compose prints one array here, unlike in `ps`.
    if (!quiet) printListing(stdout, rows, IMAGE_STYLE, format === "json" ? JSON_ARRAY : format);
    else
      for (const digest of new Set(rows.map(({ ID }) => ID.replace(/^sha256:/, ""))))
        if (digest !== "") stdout.write(`${digest}\n`);
  },
});
