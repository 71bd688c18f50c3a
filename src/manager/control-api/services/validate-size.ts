import type { Service, ServiceSpec } from "../../../model/generated/types.ts";
import { EndpointSpecCodec, ServiceSpecCodec } from "../../../wire/generated/codecs.ts";
import { invalid } from "../../validation/refuse.ts";

/**
 * Below the transaction limit, because managers add addresses and update status, and copy specs
 * into tasks.
 */
const MAX_SPEC_BYTES = 1.25 * 1024 * 1024;

/** Rejects a service that managers could store now, but not change later. */
export function checkSize({ spec, previousSpec }: Service): void {
  const size = sizeOf(spec);
  if (size > MAX_SPEC_BYTES) {
    invalid(
      `The service is too large: its spec has ${size} bytes, and at most ${MAX_SPEC_BYTES} are possible`,
      "tooLarge",
    );
  }
  const both = size + sizeOf(previousSpec);
  if (both <= MAX_SPEC_BYTES) return;
  invalid(
    `The service is too large: its spec and the previous one, which is kept for rollbacks, have ${both} bytes, ` +
      `and at most ${MAX_SPEC_BYTES} are possible`,
    "tooLarge",
  );
}

function sizeOf(spec: ServiceSpec | undefined): number {
  if (spec === undefined) return 0;
  const ports = spec.endpoint ? EndpointSpecCodec.encode(spec.endpoint).length : 0;
  // Published ports are stored three times.
  return ServiceSpecCodec.encode(spec).length + 2 * ports;
}
