import type { Annotations, Duration, Resources } from "../../model/generated/types.ts";
import { durationMs } from "../../model/time.ts";
import { invalid } from "./refuse.ts";

// The error texts are Swarm's: clients match on them. Source: swarmkit manager/controlapi. Keep
// this pattern unambiguous, to avoid catastrophic backtracking.
const DNS_NAME = /^[a-zA-Z0-9](?:[-_]*[A-Za-z0-9])*$/;
const MAX_NAME_LENGTH = 63;
const MIN_NANO_CPUS = 1_000_000;
const MIN_MEMORY_BYTES = 4 * 1024 * 1024;

export function validateName(annotations: Annotations | undefined): void {
  const name = annotations?.name ?? "";
  if (name === "") invalid("meta: name must be provided");
  if (name.length > MAX_NAME_LENGTH) invalid("name must be 63 characters or fewer");
  if (!DNS_NAME.test(name)) invalid("name must be valid as a DNS name component");
}

export function validateCount(
  field: string,
  items: readonly unknown[] | undefined,
  max: number,
): void {
  const count = items?.length ?? 0;
  if (count > max) invalid(`${field} has ${count} entries: it must have at most ${max}`);
}

export function validateDuration(duration: Duration | undefined, field: string): void {
  if (durationMs(duration, 0) < 0) invalid(`TaskSpec: ${field} cannot be negative`);
}

export function validateResources(resources: Resources | undefined): void {
  if (!resources) return;
  const { nanoCpus, memoryBytes } = resources;
  if (nanoCpus !== 0 && nanoCpus < MIN_NANO_CPUS) {
    invalid(
      `invalid cpu value ${cpuText(Number(nanoCpus))}: Must be at least ${MIN_NANO_CPUS / 1e9}`,
    );
  }
  if (memoryBytes !== 0 && memoryBytes < MIN_MEMORY_BYTES) {
    invalid(`invalid memory value ${memoryBytes}: Must be at least 4MiB`);
  }
  validateGeneric(resources.generic);
}

/** Each discrete kind may appear once. Named resources may repeat a kind with different values. */
function validateGeneric(generic: Resources["generic"]): void {
  const kinds = generic.flatMap((each) => each.discreteResourceSpec?.kind ?? []);
  if (new Set(kinds).size !== kinds.length)
    invalid("invalid generic resource: a kind is given twice");
  const units = new Set<string>();
  for (const { namedResourceSpec: named } of generic) {
    if (!named) continue;
    if (named.kind === "" || named.value === "") {
      invalid("invalid generic resource: NamedResourceSpec needs a Kind and a Value");
    }
    const unit = `${named.kind}=${named.value}`;
    if (units.has(unit)) invalid(`invalid generic resource: ${unit} is given twice`);
    units.add(unit);
  }
}

/** Matches Go's formatting, which pads exponents to two digits. */
function cpuText(nanoCpus: number): string {
  return String(nanoCpus / 1e9).replace(/e-(\d)$/, "e-0$1");
}
