import { label, type Setting } from "../schema/label.ts";
import {
  CERTIFICATES,
  CONSTRAINTS,
  DOMAINS,
  EMAIL,
  EXTERNAL_ACCOUNT,
  HTTPS_URL,
  IMAGE,
  ROUTES,
} from "../schema/proxy-types.ts";
import { choice } from "../schema/value-types.ts";

/** The common properties of a label that `skein proxy enable` writes. */
function proxySetting(key: string, title: string, flag: string) {
  const setting: Setting = {
    title,
    onInvalid: "reject",
    replacesTasks: false,
    support: "managers",
    setBy: { flag: `proxy enable ${flag}`.trim() },
  };
  return { key, scopes: ["cluster"], setting } as const;
}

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
  proxy: label({
    ...proxySetting("skein.proxy", "Proxy", ""),
    type: choice("on", "off"),
    default: "off",
    description: "Run the HTTPS proxy",
  }),
  proxyImage: label({
    ...proxySetting("skein.proxy.image", "Proxy image", "--image"),
    type: IMAGE,
    default: "caddy:2.11.2-alpine",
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
};
