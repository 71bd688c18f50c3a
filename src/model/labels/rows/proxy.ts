import { SWITCH } from "../schema/container-types.ts";
import { label, type LabelOption, type Setting, type Support } from "../schema/label.ts";
import {
  CERTIFICATES,
  CONFIG_NAME,
  CONSTRAINTS,
  DOMAINS,
  EMAIL,
  EXTERNAL_ACCOUNT,
  HEADER_NAMES,
  HTTPS_URL,
  IMAGE,
  REDIRECTS,
  ROUTES,
  SECRET_NAME,
  SUBNETS,
  URL_PATH,
  PROBED_PATH,
} from "../schema/proxy-types.ts";
import { choice } from "../schema/value-types.ts";

const GATED: Support = { feature: "routeSettings", onlyManagers: true };

/** The common properties of a label that `skein proxy enable` writes. */
function proxySetting(key: string, title: string, flag: string, support: Support = "managers") {
  const setting: Setting = {
    title,
    onInvalid: "reject",
    replacesTasks: false,
    support,
    setBy: { flag: `proxy enable ${flag}`.trim() },
  };
  return { key, scopes: ["cluster"], setting } as const;
}

function routeSetting(name: string, title: string, example: LabelOption["example"]) {
  const flag = `route-${name}`;
  const setting: Setting = {
    title,
    onInvalid: "reject",
    replacesTasks: false,
    support: GATED,
    option: { flag, composeKey: flag.replaceAll("-", "_"), example },
  };
  return { key: `skein.route.${name}`, scopes: ["service"], setting } as const;
}

/** Each applies to all routes of its service, so that no other name or path avoids a password. */
export const ROUTE_SETTINGS = {
  routeAuth: label({
    ...routeSetting("auth", "Route passwords", ["staff", "Ask for a password from this secret"]),
    type: SECRET_NAME,
    description: "Secret with the users who may use the routes, as lines of `htpasswd -nB`",
  }),
  routeAllow: label({
    ...routeSetting("allow", "Route clients", ["192.0.2.0/24", "Serve only these clients"]),
    type: SUBNETS,
    description: "Addresses and subnets of the clients that may use the routes",
  }),
  routeRedirect: label({
    ...routeSetting("redirect", "Route redirects", ["example.org", "Redirect its other names"]),
    type: REDIRECTS,
    description: "Name to which the service's other names redirect, or pairs of `FROM=TO`",
  }),
  routeHttp: label({
    ...routeSetting("http", "Plain HTTP", ["only", "Serve the routes without a certificate"]),
    type: choice("redirect", "serve", "only"),
    default: "redirect",
    description: "Redirect plain HTTP to HTTPS, serve it too, or serve it and order no certificate",
  }),
  routeStripPrefix: label({
    ...routeSetting("strip-prefix", "Strip prefix", ["true", "Pass /api/items on as /items"]),
    type: SWITCH,
    default: "false",
    description: "Remove the route's path from each request",
  }),
  routeSticky: label({
    ...routeSetting("sticky", "Sticky sessions", ["true", "Keep each browser on one task"]),
    type: SWITCH,
    default: "false",
    description: "Send a client's requests to the same task, with a cookie",
  }),
  routeGrpc: label({
    ...routeSetting("grpc", "gRPC", ["true", "Serve gRPC on the routes"]),
    type: SWITCH,
    default: "false",
    description: "Pass gRPC calls to the tasks over HTTP/2 without TLS",
  }),
  routeCompress: label({
    ...routeSetting("compress", "Compression", ["true", "Compress the routes' responses"]),
    type: SWITCH,
    default: "false",
    description: "Compress text responses with zstd or gzip",
  }),
};

export const LISTENER_SETTINGS = {
  trustedProxies: label({
    ...proxySetting("skein.proxy.trusted-proxies", "Trusted proxies", "--trusted-proxy", GATED),
    type: SUBNETS,
    description: "HTTP balancers whose `X-Forwarded-For` and `X-Forwarded-Proto` are trusted",
  }),
  proxyProtocolSenders: label({
    ...proxySetting("skein.proxy.proxy-protocol", "PROXY protocol from", "--proxy-protocol", GATED),
    type: SUBNETS,
    description: "TCP balancers whose PROXY protocol header is trusted",
  }),
  proxyHealthPath: label({
    ...proxySetting("skein.proxy.health-path", "Proxy health path", "--health-path", GATED),
    type: URL_PATH,
    description: "Path that answers a balancer's health checks at each node's address",
  }),
  proxyKeptHeaders: label({
    ...proxySetting("skein.proxy.keep-headers", "Kept headers", "--keep-header"),
    type: HEADER_NAMES,
    description:
      "Request headers with `_` or `.` in their names to pass on; Caddy drops all others",
  }),
  proxyAccessLog: label({
    ...proxySetting("skein.proxy.access-log", "Access log", "--access-log", GATED),
    type: choice("off", "on", "paths"),
    default: "off",
    description: "Log each request without its headers and query; only `paths` includes its path",
  }),
};

/** The rows of `LABELS` for the HTTPS proxy. */
export const PROXY_LABELS = {
  route: label({
    key: "skein.route",
    scopes: ["service"],
    type: ROUTES,
    description: "Names under which the proxy serves the service, each as `HOST[:PORT][/PATH]`",
    setting: {
      title: "Routes",
      onInvalid: "reject",
      replacesTasks: false,
      support: "managers",
      since: "0.2.0",
      option: {
        flag: "route",
        composeKey: "route",
        example: ["shop.example.org:8080", "Serve the tasks' port 8080 over HTTPS"],
      },
    },
  }),
  ...ROUTE_SETTINGS,
  routePage: label({
    key: "skein.route.page",
    scopes: ["service"],
    type: CONFIG_NAME,
    description: "Config with the HTML that visitors get while the service is stopped or down",
    setting: {
      title: "Route page",
      onInvalid: "reject",
      replacesTasks: false,
      support: "managers",
      option: {
        flag: "route-page",
        composeKey: "route_page",
        example: ["sorry", "Show this config's HTML while the service is stopped or down"],
      },
    },
  }),
  confirm: label({
    key: "skein.confirm",
    scopes: ["service"],
    type: SWITCH,
    default: "false",
    description:
      "Hold the reply to each writing request on the routes until the standbys of the service's project have its writes",
    setting: {
      title: "Confirmed replies",
      onInvalid: "reject",
      replacesTasks: false,
      support: { feature: "confirmedReplies", onlyManagers: true },
      option: {
        flag: "confirm",
        composeKey: "confirm",
        example: ["true", "Lose no order that a visitor saw confirmed"],
      },
    },
  }),
  probe: label({
    key: "skein.probe",
    scopes: ["service"],
    type: PROBED_PATH,
    default: "/",
    description:
      "Page that Skein requests below each route; `off` also ends readiness checks and automatic rollbacks",
    setting: {
      title: "Probe",
      onInvalid: "reject",
      replacesTasks: false,
      support: "managers",
      option: {
        flag: "probe",
        composeKey: "probe",
        example: ["/healthz", "Check the site with this page"],
      },
    },
  }),
  proxy: label({
    ...proxySetting("skein.proxy", "Proxy", ""),
    type: choice("on", "off"),
    default: "off",
    description: "Run the HTTPS proxy",
  }),
  proxyImage: label({
    ...proxySetting("skein.proxy.image", "Proxy image", "--image"),
    type: IMAGE,
    default: "caddy:2.11.9-alpine",
    description: "Image of the proxy, with `caddy` in its path",
  }),
  proxyConstraints: label({
    ...proxySetting("skein.proxy.constraints", "Proxy constraints", "--constraint"),
    type: CONSTRAINTS,
    description: "Placement constraints of the proxy; without them, it runs on every node",
  }),
  acmeEmail: label({
    ...proxySetting("skein.proxy.email", "ACME contact", "--email"),
    type: EMAIL,
    description: "Contact of the ACME account",
  }),
  acmeDirectory: label({
    ...proxySetting("skein.proxy.acme-directory", "ACME directory", "--acme-directory"),
    type: HTTPS_URL,
    default: "https://acme-v02.api.letsencrypt.org/directory",
    description: "Directory of the ACME server that issues certificates",
  }),
  acmeCa: label({
    ...proxySetting("skein.proxy.acme-ca", "ACME server's CA", "--acme-ca"),
    type: CERTIFICATES,
    description:
      "Roots that verify the ACME server's own certificate; without them, the public ones",
  }),
  acmeAccount: label({
    ...proxySetting("skein.proxy.acme-account", "ACME account", "--acme-account"),
    type: EXTERNAL_ACCOUNT,
    description: "Key ID of an external account, and the name of the secret with its HMAC key",
  }),
  privateDomains: label({
    ...proxySetting("skein.proxy.private-domains", "Private domains", "--private-domain"),
    type: DOMAINS,
    description: "Domains whose names get their certificates from the cluster's CA",
  }),
  ...LISTENER_SETTINGS,
};
