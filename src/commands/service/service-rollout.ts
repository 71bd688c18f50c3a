import { fieldText, missingText } from "../../model/board/text.ts";
import { servicePath } from "../../cli/client/services.ts";
import { PLAN_FLAG, defineCommand } from "../../cli/command.ts";
import { WAIT_FLAGS } from "../../cli/flags/service-create-flags.ts";
import { ago } from "../../cli/format/ago.ts";
import { printListing, type ListingStyle } from "../../cli/format/listing.ts";
import { showPlan } from "../../cli/plan/show-plan.ts";
import { waitForService } from "../../cli/progress/wait.ts";
import { LISTING_FLAGS } from "../../cli/format/listing-flags.ts";
import { revision } from "../../api/json/plan-json.ts";
import { time } from "../../api/json/time-json.ts";
import { listOf } from "../../api/json/codec/values.ts";

const STYLE: ListingStyle = {
  table: "{{.Revision}}\t{{.CreatedAt}}\t{{.Author}}\t{{.Changes}}",
  headings: { Revision: "REVISION", CreatedAt: "CREATED", Author: "AUTHOR", Changes: "CHANGES" },
};

export const history = defineCommand({
  name: "history",
  usage: "[OPTIONS] SERVICE",
  summary: "List the last ten revisions of a service",
  details: "The last line is the current revision. Values of environment variables are hidden.",
  examples: [["skein service history web", "See who changed what, and when"]],
  seeAlso: ["skein service rollback   --to returns to a revision"],
  arity: { least: 1, most: 1 },
  shortNames: { of: "service", in: "first" },
  flags: { format: LISTING_FLAGS.format },
  run: async ({ client, stdout, clock }, { format }, [name = ""]) => {
    const revisions = await client.get(`${servicePath(name)}/revisions`);
    const rows = listOf(revision)
      .read(revisions, "")
      .map(({ number, at, author, cause, fields, missing }) => {
        const created = at && String(time.write(at));
        return {
          Revision: String(number),
          CreatedAt: created === undefined ? "unknown" : ago(created, clock.wallMs()),
          CreatedTime: created ?? "",
          Author: author || "unknown",
          Changes: [cause || [], fields.map(fieldText), missingText(missing)].flat().join("; "),
        };
      });
    printListing(stdout, rows, STYLE, format);
  },
});

export const promote = defineCommand({
  name: "promote",
  usage: "[OPTIONS] SERVICE",
  summary: "Continue an update that is paused at its canary",
  details: "Replaces the remaining tasks. A rollback still returns to the spec before the canary.",
  examples: [
    ["skein service update --update-canary 1 --image shop:2 web", "Try an image on one task"],
    ["skein service promote web", "Roll it out to the others"],
  ],
  seeAlso: ["skein service rollback   give the canary up"],
  arity: { least: 1, most: 1 },
  shortNames: { of: "service", in: "first" },
  flags: { plan: PLAN_FLAG, ...WAIT_FLAGS },
  run: async (context, { plan = false, detach = false, quiet = false, timeout }, [name = ""]) => {
    if (plan) return showPlan(context, { Services: [{ Action: "promote", ID: name }] });
    await context.client.post(`${servicePath(name)}/promote`, undefined);
    context.stdout.write(`${name}\n`);
    if (!detach) await waitForService(context, name, { quiet, timeout });
  },
});
