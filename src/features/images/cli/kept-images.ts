import { reasonOf } from "../../../base/errors.ts";
import { textBefore } from "../../../base/text.ts";
import { type CommandContext, refuse } from "../../../cli/command.ts";
import { printListing, type ListingStyle, type Row } from "../../../cli/format/listing.ts";
import { naturalOrder } from "../../../cli/format/natural-order.ts";
import { formatBytes } from "../../../cli/format/quantity.ts";
import { KEPT_IMAGES_PATH, type KeptImageJson } from "../../../model/images/image-types.ts";

const STYLE: ListingStyle = {
  table: "{{.Image}}\t{{.Platform}}\t{{.Size}}\t{{.Managers}}\t{{.Services}}\t{{.State}}",
  headings: {
    Image: "IMAGE",
    Platform: "PLATFORM",
    Size: "SIZE",
    Managers: "MANAGERS",
    Services: "SERVICES",
    State: "STATE",
    Reference: "REFERENCE",
  },
};

export async function printKeptImages(
  { client, stdout }: CommandContext,
  format: string | undefined,
): Promise<void> {
  const images = await client.get<KeptImageJson[]>(KEPT_IMAGES_PATH).catch((error: unknown) => {
    if (reasonOf(error) !== "unknownRoute") throw error;
    return refuse(
      `The cluster at ${client.host} keeps no images: upgrade its managers to 0.5.0 or newer`,
    );
  });
  images.sort(
    (a, b) => naturalOrder(a.Reference, b.Reference) || naturalOrder(a.Platform, b.Platform),
  );
  printListing(stdout, images.map(rowOf), STYLE, format);
}

function rowOf(each: KeptImageJson): Row {
  return {
    Image: textBefore(each.Reference, "@"),
    Platform: each.Platform,
    Size: each.Size > 0 ? formatBytes(each.Size) : "",
    Managers: `${each.Holders.length}/${each.ManagerCount}`,
    Services: each.Services.join(", "),
    State: stateOf(each),
    Reference: each.Reference,
  };
}

function stateOf({ Problem, Holders, Services }: KeptImageJson): string {
  if (Problem !== "") return `failed: ${Problem}`;
  if (Holders.length === 0) return "copying";
  return Services.length > 0 ? "kept" : "unused";
}
