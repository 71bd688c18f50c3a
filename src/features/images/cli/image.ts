import { defineCommand, entryOf, type CommandGroup } from "../../../cli/command.ts";
import type { Image } from "../../../model/images/image-types.ts";
import { forEachItem } from "../../../cli/exit.ts";
import { switchFlag } from "../../../cli/flags/flag.ts";
import { ago } from "../../../cli/format/ago.ts";
import { printListing, type ListingStyle, type Row } from "../../../cli/format/listing.ts";
import { naturalOrder } from "../../../cli/format/natural-order.ts";
import { formatBytes } from "../../../cli/format/quantity.ts";
import {
  uploadImage,
  IMAGES_PATH,
  listImages,
  pushImage,
  sendLocalImage,
  warnOfOtherPlatforms,
} from "./push-image.ts";
import { LISTING_FLAGS } from "../../../cli/format/listing-flags.ts";
import { printKeptImages } from "./kept-images.ts";

const STYLE: ListingStyle = {
  table: "{{.Name}}\t{{.Tags}}\t{{.ID}}\t{{.Pushed}}\t{{.Size}}\t{{.Managers}}\t{{.Services}}",
  headings: {
    Name: "NAME",
    Tags: "TAGS",
    ID: "ID",
    Pushed: "PUSHED",
    Size: "SIZE",
    Managers: "MANAGERS",
    Services: "SERVICES",
    Digest: "DIGEST",
    Platforms: "PLATFORMS",
    Reference: "REFERENCE",
  },
};

const push = defineCommand({
  name: "push",
  usage: "IMAGE[:TAG]",
  summary: "Store a local image on the managers, for all nodes to run",
  details:
    "The image comes from this machine's Docker Engine, or else from the manager's. The command " +
    "returns once a majority of the managers has it, and prints the reference for services.",
  examples: [
    ["skein image push shop:1.4", "Store an image that 'docker build' has made"],
    ["skein image push shop", "Store shop:latest. Services can then use 127.0.0.1:2378/shop"],
  ],
  seeAlso: ["skein image ls   list the stored images"],
  arity: { least: 1, most: 1 },
  flags: {},
  run: async (context, _flags, [name = ""]) => {
    await listImages(context); // Fails before the transfer if there is no store.
    const isDeployer = await context.client.isDeployer();
    if (!isDeployer) await sendLocalImage(context, name);
    const pushed = await (isDeployer ? uploadImage : pushImage)(context, name);
    await warnOfOtherPlatforms(
      context,
      [pushed],
      (platforms) => `To include them, run "docker build --platform ${platforms.join(",")}"`,
    );
    context.stdout.write(`${pushed.Reference}\n`);
  },
});

const list = defineCommand({
  name: "ls",
  aliases: ["list"],
  usage: "[OPTIONS]",
  summary: "List the images that the managers store",
  details:
    "MANAGERS counts those that have the image. SERVICES need it now or for a rollback. " +
    "Other images are deleted after an hour, or after a week if they have a tag.",
  examples: [
    ["skein image ls", "All stored images"],
    ["skein image ls -q", "Their references, as services name them"],
    ["skein image ls --kept", "Check that a failover needs no registry"],
  ],
  seeAlso: ["skein image rm   delete an image now"],
  arity: { least: 0, most: 0 },
  flags: {
    ...LISTING_FLAGS,
    quiet: switchFlag("quiet", "Print only references", { short: "q" }),
    kept: switchFlag("kept", "List the images that the cluster keeps from registries instead"),
  },
  run: async (context, { quiet = false, kept, format }) => {
    if (kept) return printKeptImages(context, quiet ? "{{.Reference}}" : format);
    const images = (await listImages(context)).toSorted(
      (left, right) =>
        naturalOrder(left.Name, right.Name) ||
        Date.parse(right.PushedAt) - Date.parse(left.PushedAt),
    );
    const rows = images.map((each) => imageRow(each, context.clock.wallMs()));
    printListing(context.stdout, rows, STYLE, quiet ? "{{.Reference}}" : format);
  },
});

const remove = defineCommand({
  name: "rm",
  aliases: ["remove"],
  usage: "IMAGE [IMAGE...]",
  summary: "Delete stored images that no service needs",
  details: "IMAGE is NAME[:TAG], a reference or an ID. The image is deleted with all its tags.",
  examples: [["skein image rm shop:1.3", "Free its space on the managers and nodes"]],
  seeAlso: ["skein image ls   show which services need an image"],
  arity: { least: 1, most: Infinity },
  flags: {},
  run: ({ client, stdout }, _flags, names) =>
    forEachItem(names, async (name) => {
      await client.delete(`${IMAGES_PATH}/${encodeURIComponent(name)}`);
      stdout.write(`${name}\n`);
    }),
});

export const image: CommandGroup = {
  name: "image",
  summary: "Store images in the cluster, without a registry",
  commands: [push, list, remove].map(entryOf),
};

function imageRow(each: Image, nowMs: number): Row {
  return {
    Name: each.Name,
    Tags: each.Tags.join(", "),
    ID: each.Digest.slice("sha256:".length).slice(0, 12),
    Pushed: ago(each.PushedAt, nowMs),
    Size: formatBytes(each.Size),
    Managers: `${each.Holders.length}/${each.ManagerCount}`,
    Services: each.Services.join(", "),
    Digest: each.Digest,
    Platforms: each.Platforms.join(", "),
    Reference: each.Reference,
  };
}
