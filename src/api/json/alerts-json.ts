import { makeAlertTargets, type AlertTargets } from "../../model/generated/types.ts";
import { named, omitEmpty, record } from "./codec/json-codec.ts";
import { COUNT, TEXT, TEXTS, objectOf, type JsonOf } from "./codec/schema.ts";
import { count, text } from "./codec/values.ts";

export const ALERTS_PATH = "/skein/alerts";

export const alertTargets = named(
  "AlertTargets",
  record<AlertTargets>(makeAlertTargets, {
    url: omitEmpty("URL", text),
    pingUrl: omitEmpty("PingURL", text),
    pingSeconds: omitEmpty("PingSeconds", count),
  }),
);

export const ALERT_STATUS = objectOf({
  Host: TEXT,
  Error: TEXT,
  PingHost: TEXT,
  PingSeconds: COUNT,
  PingError: TEXT,
  LocalWebhooks: TEXTS,
});
export type AlertStatusJson = JsonOf<typeof ALERT_STATUS>;
