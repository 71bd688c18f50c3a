import type { JsonLimits } from "../../base/json-scan.ts";

/** Limits of a request's JSON body. */
export interface BodyLimits extends JsonLimits {
  readonly bytes: number;
}

/** Deeper, and more numerous, than in any object that a transaction can hold. */
export const JSON_LIMITS: JsonLimits = { depth: 100, objects: 100_000 };

/**
 * For settings, and for labels of nodes and networks. Managers write these objects often, and copy networks into
 * tasks, so they must be much smaller than a transaction.
 */
export const SETTINGS: BodyLimits = { ...JSON_LIMITS, bytes: 512 * 1024 };

/**
 * For services, secrets and configs: larger than a config's data in base64, and than nearly any JSON whose transaction
 * may be committed.
 */
export const SPECS: BodyLimits = { ...JSON_LIMITS, bytes: 2 * 1024 * 1024 };

/** For containers, which are passed on to the engine. */
export const CONTAINERS: BodyLimits = { ...JSON_LIMITS, bytes: 8 * 1024 * 1024 };
