// A stack is a preview from a pattern's first write until nothing of it is left. Meanwhile only
// patterns deploy it, and a pattern takes only a name of which nothing exists. So no stack ever has
// both a preview's containers and another role's data.

import { matchesPattern, PREVIEW_KIND, previewNameOf } from "../../model/access/rules/patterns.ts";
import { deny, quoted, stackOf } from "../../model/access/rules/scope.ts";
import type { Annotations } from "../../model/generated/types.ts";
import { imageKey } from "../../model/images/reference.ts";
import { needsImage, servicesByImage } from "../../model/images/retention.ts";
import { GATES } from "../../model/node/feature-gate.ts";
import { displayName } from "../../model/node/node-name.ts";
import { mountsOf } from "../../model/task/named-volumes.ts";
import { IMAGES, storedImages } from "../images/image-records.ts";
import { PROJECTS } from "../replicated-store/records/project-records.ts";
import type { ReadTx, WriteTx } from "../store/store.ts";
import { precondition } from "../validation/refuse.ts";
import { checkGates } from "../validation/validate-features.ts";
import { VOLUME_INVENTORIES } from "../volumes/volume-records.ts";
import { factsOf } from "./deployer-facts.ts";
import { PREVIEWS, previewsOf } from "./token-records.ts";

/** For each token. Leaves most of the cluster's projects to others. */
export const MAX_PREVIEWS = 100;

/**
 * Returns `stacks` with `stack`, if a pattern covers that or may take it. Throws if it is a preview
 * of other patterns, or if a pattern matches a name that is in use.
 */
export function stacksWith(tx: ReadTx, stacks: readonly string[], stack = ""): readonly string[] {
  const matches = matchesPattern(stacks, stack);
  if (PREVIEWS.get(tx, stack)) {
    if (matches) return [...stacks, stack];
    if (stacks.includes(stack)) refusePreview(stack);
  }
  if (!matches || stacks.includes(stack)) return stacks;
  const use = usesByStack(tx).get(stack) ?? signOfAdmin(tx, stack);
  if (use !== undefined)
    deny("name", `${stack} already has ${use}, and no pattern created it: choose another name`);
  return [...stacks, stack];
}

/** A token or an admin's image reserves the name. Neither keeps an existing preview alive. */
function signOfAdmin(tx: ReadTx, stack: string): string | undefined {
  const facts = factsOf(tx);
  if (facts.tokenStacks().some((each) => each.toLowerCase() === stack)) return "a token";
  // An admin's builds are named `STACK-SERVICE`.
  const isBuilt = facts
    .images()
    .some(({ name }) => name.startsWith(`${stack}-`) && !name.includes("/"));
  return isBuilt ? "an image" : undefined;
}

/** Like `stacksWith`, for a write. Records a new preview. */
export function claimStack(tx: WriteTx, stacks: readonly string[], stack = ""): readonly string[] {
  const own = stacksWith(tx, stacks, stack);
  if (own === stacks || PREVIEWS.get(tx, stack)) return own;
  checkGates(tx, [GATES.previews]);
  const crowded = tx.nodes.all().find(({ id }) => VOLUME_INVENTORIES.get(tx, id)?.isPartial);
  if (crowded)
    precondition(
      `${displayName(crowded)} has too many volumes to tell whether ${stack} has some: remove unused ones`,
    );
  if (previewsOf(tx, stacks).length >= MAX_PREVIEWS)
    precondition(`a token can have ${MAX_PREVIEWS} previews: run "skein down -v" for old ones`);
  PREVIEWS.put(tx, stack, {});
  return own;
}

export function refusePreview(stack: string): never {
  return precondition(
    `${quoted(stack)} is a preview, which only a token with its pattern can deploy: ` +
      `choose another name, or first run "skein down -v -p ${stack}"`,
  );
}

/** Returns the names of stacks of which something exists, each with one such kind of thing. */
export function usesByStack(tx: ReadTx): ReadonlyMap<string, string> {
  const uses = new Map<string, string>();
  const add = (kind: string, names: readonly string[]): void => {
    for (const name of names) uses.set(previewNameOf(name), kind);
  };
  // `shop-pr-1_x` is another stack, but the names of its objects would fit the preview too.
  const namesOf = (each: Annotations): readonly string[] => [stackOf(each) ?? "", each.name];
  for (const task of tx.tasks.all()) add("a task", namesOf(task.serviceAnnotations));
  add("a record", PROJECTS.keys(tx));
  add("an image", IMAGES.keys(tx));
  add("a volume", factsOf(tx).volumeNames());
  for (const { spec } of tx.services.all())
    for (const { source } of mountsOf(spec.task)) add("a volume", [source]);
  for (const kind of ["network", "config", "secret", "service"] as const)
    for (const { spec } of tx[`${kind}s`].all()) add(`a ${kind}`, namesOf(spec.annotations));
  return uses;
}

/** Each preview has its own copies, which would otherwise fill the store for a week. */
export function removePreviewImages(tx: WriteTx, stack: string): void {
  if (!PREVIEWS.get(tx, stack)) return;
  const users = servicesByImage(tx.services.all());
  const own = storedImages(tx).filter(({ name }) => name.startsWith(`${stack}/`));
  for (const key of own.map(imageKey)) {
    if (!users.has(key) && !tx.tasks.all().some((task) => needsImage(task, key)))
      IMAGES.remove(tx, key);
  }
}

export function hasHadPreviews(tx: ReadTx): boolean {
  return tx.extensions.byName(PREVIEW_KIND) !== undefined;
}
