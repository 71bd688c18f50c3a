import type { Annotations, ConfigSpec, Driver, SecretSpec } from "../../model/generated/types.ts";
import { nameOf } from "../store/filters.ts";
import type { ReferenceKind } from "../store/schema.ts";
import { invalid, unimplemented } from "./refuse.ts";

// The error texts are Swarm's: clients match on them. Source: swarmkit manager/controlapi.

const NAME = /^[a-zA-Z0-9](?:[a-zA-Z0-9-_.]*[a-zA-Z0-9])?$/;
const MAX_NAME_LENGTH = 64;
const TEMPLATING = "golang";

/** 500 KiB, as every node of a swarm expects. Source: swarmkit api/validation MaxSecretSize. */
const MAX_SECRET_BYTES = 500 * 1024;
/** 1000 KiB. Source: swarmkit manager/controlapi/config.go MaxConfigSize. */
const MAX_CONFIG_BYTES = 1000 * 1024;

export function validateSecretSpec(spec: SecretSpec | undefined): asserts spec is SecretSpec {
  if (!spec) invalid("spec: a secret spec must be provided");
  validateDataName(spec.annotations);
  if (spec.driver) {
    if (spec.driver.name === "") invalid("secret driver must have a name");
    unimplemented(
      "secret drivers are not supported: create the secret from its data instead of with --driver",
    );
  }
  validateData("secret", spec.data, MAX_SECRET_BYTES);
  validateTemplating(spec.templating);
}

export function validateConfigSpec(spec: ConfigSpec | undefined): asserts spec is ConfigSpec {
  if (!spec) invalid("spec: a config spec must be provided");
  validateDataName(spec.annotations);
  validateData("config", spec.data, MAX_CONFIG_BYTES);
  validateTemplating(spec.templating);
}

export function validateDataName(annotations: Annotations | undefined): void {
  const name = nameOf(annotations);
  if (name === "") invalid("name must be provided");
  if (name.length > MAX_NAME_LENGTH || !NAME.test(name)) {
    invalid(
      "invalid name, only 64 [a-zA-Z0-9-_.] characters allowed, and the start and end character must be [a-zA-Z0-9]",
    );
  }
}

export function validateData(kind: ReferenceKind, data: Uint8Array, limitBytes: number): void {
  if (data.length >= 1 && data.length < limitBytes) return;
  invalid(`${kind} data must be larger than 0 and less than ${limitBytes} bytes`);
}

/** Nodes can expand only Go templates. */
export function validateTemplating(templating: Driver | undefined): void {
  if (!templating || templating.name === "" || templating.name === TEMPLATING) return;
  invalid(
    `template driver "${templating.name}" is not known: use "${TEMPLATING}", or leave it out`,
  );
}
