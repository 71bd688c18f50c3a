import { nearest } from "../../base/notation/nearest.ts";
import type { EngineClient } from "../../cli/client/client.ts";
import type { Service } from "../../cli/engine-api/service.ts";
import { STACK_LABEL, serviceKeyOf } from "../../model/labels/stack-labels.ts";

/** Returns the services that the first unknown one of `words` may stand for, such as `shop_web` for `wbe`. */
export async function similarServices(
  client: EngineClient,
  words: readonly string[],
): Promise<readonly string[]> {
  // The error that led here matters more than this one.
  const services = await client.get<Service[]>("/services").catch(() => []);
  const spellings = services.map(({ Spec: { Name: name = "", Labels: labels = {} } }) => [
    name,
    serviceKeyOf(labels[STACK_LABEL] ?? "", name, labels),
  ]);
  const [closest] = words
    .filter((word) => !spellings.some(([name]) => name === word))
    .flatMap((word) => nearest(word, spellings.flat()) ?? []);
  return spellings.flatMap((each) => (closest && each.includes(closest) ? each.slice(0, 1) : []));
}
