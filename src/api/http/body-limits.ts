import type { JsonLimits } from "../../base/json-scan.ts";

export interface BodyLimits extends JsonLimits {
  readonly bytes: number;
}

/** Far above real use. A larger body would block the event loop long enough to cause an election. */
export const JSON_LIMITS: JsonLimits = { depth: 100, objects: 100_000, keys: 20_000 };

/**
 * For settings, and for labels of nodes and networks. Managers write these objects often, and copy networks into
 * tasks, so they must be much smaller than a transaction.
 */
export const SETTINGS: BodyLimits = { ...JSON_LIMITS, bytes: 512 * 1024 };

/**
 * For services, secrets and configs. Fits the largest config in base64, and nearly any spec within
 * the transaction limit.
 */
export const SPECS: BodyLimits = { ...JSON_LIMITS, bytes: 2 * 1024 * 1024 };

/** For container specs, which are forwarded to the engine. */
export const CONTAINERS: BodyLimits = { ...JSON_LIMITS, bytes: 8 * 1024 * 1024 };
