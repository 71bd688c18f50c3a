import {
  BOOLEAN,
  COUNT,
  TEXT,
  TEXTS,
  enumSchema,
  listSchema,
  objectOf,
  type JsonOf,
} from "../../../api/json/codec/schema.ts";

const ROUTE = objectOf({
  Host: TEXT,
  Path: TEXT,
  Port: COUNT,
  ServiceID: TEXT,
  ServiceName: TEXT,
  URL: TEXT,
  Answered: BOOLEAN,
  Broken: BOOLEAN,
  Problem: TEXT,
  HealthyTasks: COUNT,
  DesiredTasks: COUNT,
  Settings: TEXTS,
  Certificate: TEXT,
  ExpiresAt: TEXT,
});
/** An earlier release omits the fields in `Added`. */
export type RouteJson = Omit<JsonOf<typeof ROUTE>, Added> &
  Partial<Pick<JsonOf<typeof ROUTE>, Added>>;
type Added = "Problem" | "Settings" | "URL" | "Answered";

export const PROXY_STATUS = objectOf({
  State: enumSchema<string>("disabled", "updating", "running", "failed"),
  Summary: TEXT,
  Routes: listSchema<RouteJson>(ROUTE),
  Problems: TEXTS,
});
export type ProxyStatusJson = JsonOf<typeof PROXY_STATUS>;

export const CERTIFICATE = objectOf({
  ID: TEXT,
  Names: TEXTS,
  Issuer: TEXT,
  ExpiresAt: TEXT,
  RenewsAt: TEXT,
  State: TEXT,
  Problem: TEXT,
});
export type CertificateJson = JsonOf<typeof CERTIFICATE>;
