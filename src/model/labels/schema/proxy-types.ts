// The values of the proxy's labels. Their alphabets have no braces, which Caddy reads as placeholders.

import { parsePortNumber } from "../../../base/notation/host-port.ts";
import { asciiName, isAscii } from "../../../base/notation/international-name.ts";
import { err, ok, type Result } from "../../../base/result.ts";
import { parseConstraint } from "../../constraint.ts";
import { listOf } from "./container-types.ts";
import { parseHostSubnet, subnetText } from "./host-subnets.ts";
import type { ValueType } from "./value-types.ts";

/** Sends the requests for a host name and path to a port of a service's tasks. */
export interface Route {
  /** In lower case. A wildcard such as `*.example.org` matches one more label. */
  readonly host: string;
  /** A prefix of whole segments without a final slash, or "" for all paths. */
  readonly path: string;
  readonly port: number;
}

const DEFAULT_PORT = 80;
const MAX_HOST_LENGTH = 253;
const MAX_PATH_LENGTH = 255;
const MAX_CERTIFICATES_LENGTH = 16_384;
const HOST_LABEL = /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/;
const PATH_SEGMENT = /^(?!\.\.?$)[\w.~@+=-]+$/;

export function hostError(host: string): string | undefined {
  const labels = host.replace(/^\*\./, "").split(".");
  if (host.length > MAX_HOST_LENGTH) return `has more than ${MAX_HOST_LENGTH} characters`;
  if (!isAscii(host)) {
    const ascii = asciiName(host);
    return `is not ASCII: write ${ascii === host ? "it in its xn-- form" : ascii}`;
  }
  if (!labels.every((each) => HOST_LABEL.test(each))) {
    return "must consist of letters, digits and hyphens, with dots between its parts";
  }
  if (/^\d+$/.test(labels.at(-1) ?? "")) return "is an address: use a name";
  return labels.length < 2 ? "needs a domain, as in shop.example.org or shop.internal" : undefined;
}

function parseRoute(text: string): Result<Route, string> {
  const invalid = (reason: string) => err(`route "${text}": ${reason}`);
  if (text.includes("://")) return invalid("write HOST[:PORT][/PATH], without a scheme");
  const [authority = "", ...segments] = text.replace(/\/$/, "").split("/");
  const [name = "", port = String(DEFAULT_PORT), ...rest] = authority.split(":");
  if (name === "" || rest.length > 0) return invalid("write HOST[:PORT][/PATH]");
  const problem = hostError(name.replace(/[A-Z]/g, (letter) => letter.toLowerCase()));
  if (problem !== undefined) return invalid(`the host name ${problem}`);
  if (parsePortNumber(port) === undefined) {
    return invalid("the port must be a number from 1 to 65535");
  }
  const path = segments.map((each) => `/${each}`).join("");
  if (path.length > MAX_PATH_LENGTH || !segments.every((each) => PATH_SEGMENT.test(each))) {
    return invalid(
      `the path must be a plain prefix of at most ${MAX_PATH_LENGTH} letters, digits and the characters / _ . ~ @ + = -`,
    );
  }
  return ok({ host: name.toLowerCase(), path, port: Number(port) });
}

/** Flags and Compose keys convert international names, because earlier managers read only ASCII. */
function hostList<T>(
  name: string,
  item: Pick<ValueType<T>, "parse" | "format">,
): ValueType<readonly T[]> {
  // A path is matched as a whole, so that it stays as it is.
  const convert = (part: string): string => (part.startsWith("/") ? part : asciiName(part));
  return {
    ...listOf(name, ",", item),
    normalize: (text) => text.replace(/\/[^,]*|[^\s,:/=]+/g, convert),
  };
}

export const ROUTES = hostList<Route>("routes", {
  parse: parseRoute,
  format: ({ host, port, path }) => `${host}:${port}${path}`,
});

export const HOST_NAMES = hostList<string>("names", {
  parse: (text) => {
    const problem = hostError(text);
    return problem === undefined ? ok(text) : err(`the name "${text}" ${problem}`);
  },
  format: (text) => text,
});

export interface Redirect {
  /** Undefined for all other names of the service. */
  readonly from: string | undefined;
  readonly to: string;
}

export const REDIRECTS = hostList<Redirect>("names", {
  parse: (text) => {
    const [, from, to] = /^(?:([^=/:]+)=)?([^=/:*]+)$/.exec(text.toLowerCase()) ?? [];
    if (to === undefined)
      return err(`redirect "${text}": write TO or FROM=TO, as in www.example.org=example.org`);
    const problem = hostError(to) ?? hostError(from ?? to);
    return problem ? err(`redirect "${text}": the host name ${problem}`) : ok({ from, to });
  },
  format: ({ from, to }) => (from === undefined ? to : `${from}=${to}`),
});

export const SUBNETS = listOf("addresses", ",", { parse: parseHostSubnet, format: subnetText });

export const SECRET_NAME = objectName("secret");
export const CONFIG_NAME = objectName("config");

function objectName(kind: string): ValueType<string> {
  return {
    name: kind,
    // The error does not quote the value, which could be a password.
    parse: (text) =>
      /^[\w.-]{1,64}$/.test(text) ? ok(text) : err(`expected the name of a ${kind}`),
    format: (text) => text,
  };
}

export const CONSTRAINTS = listOf<string>("constraints", ",", {
  parse: (text) => {
    const parsed = parseConstraint(text);
    return parsed.ok ? ok(text) : parsed;
  },
  format: (text) => text,
});

export const DOMAINS = hostList<string>("domains", {
  parse: (text) =>
    text.length <= MAX_HOST_LENGTH && text.split(".").every((each) => HOST_LABEL.test(each))
      ? ok(text)
      : err(`domain "${text}": write it in lower case and without *, as in corp.example.org`),
  format: (text) => text,
});

/** Caddy rejects its whole configuration for a name that it would not drop. */
export const HEADER_NAMES = listOf<string>("names", ",", {
  parse: (text) =>
    /^(?=.*[_.])[\w.-]{1,100}$/.test(text) || /^(?=.*_)[\w-]{1,100}\*$/.test(text)
      ? ok(text)
      : err(
          `header "${text}": write a name with "_" or ".", or a prefix with "_", as in api_key or webhook_*`,
        ),
  format: (text) => text,
});

function matching(name: string, pattern: RegExp, expected: string): ValueType<string> {
  return {
    name,
    parse: (text) => (pattern.test(text) ? ok(text) : err(`it must be ${expected}`)),
    format: (text) => text,
  };
}

export const EMAIL = matching(
  "address",
  /^[\w.+'-]{1,64}@[a-z0-9.-]{1,189}$/i,
  "one e-mail address, such as ops@example.org",
);

export const HTTPS_URL = matching(
  "URL",
  /^https:\/\/[\w.:[\]-]{1,260}(?:\/[!-~]{0,1024})?$/,
  "an https:// URL without credentials",
);

export const URL_PATH = matching(
  "path",
  /^(?=.{1,255}$)\/(?:[\w-]+(?:[./][\w-]+)*)?$/,
  "a path of at most 255 characters, such as /healthz",
);

export const PROBED_PATH = matching(
  "path",
  /^(?:off|\/[\w./~@+=&?%-]{0,254})$/,
  "off, or a path of at most 255 characters, such as /healthz",
);

export const IMAGE = matching(
  "image",
  /^[a-z0-9[][\w.:/@[\]-]{0,511}$/i,
  "an image, such as caddy:2",
);

/** The key id of an external account, and the name of the secret that holds its HMAC key. */
export interface ExternalAccount {
  readonly keyId: string;
  readonly secretName: string;
}

export const EXTERNAL_ACCOUNT: ValueType<ExternalAccount> = {
  name: "KEY-ID:SECRET",
  parse: (text) => {
    const [, keyId, secretName] = /^([!-~]{1,256}):([\w.-]{1,64})$/.exec(text) ?? [];
    return keyId === undefined || secretName === undefined
      ? err("expected KEY-ID:SECRET, where SECRET is the name of a secret with the HMAC key")
      : ok({ keyId, secretName });
  },
  format: ({ keyId, secretName }) => `${keyId}:${secretName}`,
};

const PEM_CERTIFICATE = /-----BEGIN CERTIFICATE-----[\w+/=\s]+-----END CERTIFICATE-----/g;

export const CERTIFICATES: ValueType<string> = {
  name: "PEM",
  parse: (text) =>
    text.length <= MAX_CERTIFICATES_LENGTH &&
    text.trim() !== "" &&
    text.replace(PEM_CERTIFICATE, "").trim() === ""
      ? ok(text)
      : // Errors that begin with "it" quote the value, which could be a private key.
        err(`expected only certificates in PEM, at most ${MAX_CERTIFICATES_LENGTH} characters`),
  format: (text) => `${text.match(PEM_CERTIFICATE)?.length ?? 0} in PEM`,
};
