import { errorCodeOf, messageOf } from "../../base/errors.ts";
import type { Service, Config, Secret } from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { ApiError, withoutRpcPrefix } from "../api-error.ts";
import { namesSkeinMethod } from "../../model/status/stored-texts.ts";

/** Throws a leader's error in the words of the API's own refusals. */
export function asDeployerError(error: unknown): never {
  if (!(error instanceof ApiError)) throw error;
  const code = errorCodeOf(error.cause);
  // Routes use this code too, but only a missing method is reported with its path.
  if (code === "unimplemented" && namesSkeinMethod(error.message))
    throw new ApiError(503, "The leader cannot check a deployer's requests: upgrade all managers");
  if (code !== "permissionDenied" && code !== "notFound") throw error;
  throw new ApiError(error.status, withoutRpcPrefix(messageOf(error)), { cause: error.cause });
}

/** Hides the labels that only admins read, so that a client finds an unchanged service unchanged. */
export function withoutConfinedLabel(service: Service): Service {
  const { spec } = service;
  const hidden = [LABELS.confined.key, LABELS.preview.key, LABELS.deployersImage.key];
  const labels = Object.fromEntries(
    Object.entries(spec.annotations.labels).filter(([key]) => !hidden.includes(key)),
  );
  return { ...service, spec: { ...spec, annotations: { ...spec.annotations, labels } } };
}

/** Like `withoutConfinedLabel`, for a secret or config. */
export function withoutWriterLabel<T extends Secret | Config>(stored: T): T {
  const { spec } = stored;
  const { [LABELS.writer.key]: _writer, ...labels } = spec.annotations.labels;
  return { ...stored, spec: { ...spec, annotations: { ...spec.annotations, labels } } };
}
