// The values of container options. Their syntax is that of the flags of `docker run`.

import { parseBoolean } from "../../../base/notation/boolean.ts";
import { parseBytes } from "../../../base/notation/byte-size.ts";
import { err, ok, type Result } from "../../../base/result.ts";
import type { ValueType } from "./value-types.ts";

/** Every task stores a copy of the label. */
const MAX_LENGTH = 4096;

export const SWITCH: ValueType<boolean> = {
  name: "boolean",
  isSwitch: true,
  parse: (text) => {
    const value = parseBoolean(text);
    return value === undefined ? err("it must be true or false") : ok(value);
  },
  format: String,
};

export const SIZE: ValueType<number> = {
  name: "bytes",
  parse: (text) => {
    const bytes = parseBytes(text);
    return bytes.ok ? bytes : err("it must be a size such as 256m or 1g");
  },
  format: (bytes) => (bytes % 2 ** 20 === 0 ? `${bytes / 2 ** 20}MiB` : `${bytes}B`),
};

export function sizeBetween(min: string, max: string): ValueType<number> {
  const bytesOf = (text: string): number => {
    const bytes = parseBytes(text);
    return bytes.ok ? bytes.value : NaN;
  };
  return {
    ...SIZE,
    parse: (text) =>
      bytesOf(text) >= bytesOf(min) && bytesOf(text) <= bytesOf(max)
        ? ok(bytesOf(text))
        : err(`it must be a size from ${min} to ${max}, such as 20g`),
  };
}

export const NAME: ValueType<string> = {
  name: "string",
  parse: (text) =>
    /^[\w./:@\\-]{1,255}$/.test(text)
      ? ok(text)
      : err("it must have 1 to 255 letters, digits and the characters _ . / : @ \\ -"),
  format: (text) => text,
};

export function listOf<T>(
  name: string,
  separator: string,
  item: Pick<ValueType<T>, "parse" | "format">,
  splitAt: string | RegExp = separator,
): ValueType<readonly T[]> {
  return {
    name,
    separator,
    parse: (text) => {
      if (text.length > MAX_LENGTH) return err(`it must have at most ${MAX_LENGTH} characters`);
      const items: T[] = [];
      for (const each of text.split(splitAt)) {
        const parsed = item.parse(each.trim());
        if (!parsed.ok) return parsed;
        items.push(parsed.value);
      }
      return ok(items);
    },
    format: (items) => items.map((each) => item.format(each)).join(`${separator} `),
  };
}

/** A path on the host, or a name of the Container Device Interface such as `nvidia.com/gpu=all`. */
export type Device =
  | { readonly source: string; readonly target: string; readonly permissions: string }
  | { readonly cdiName: string };

const CDI_NAME = /^[\w.-]+\/[\w.-]+=[\w.:-]+$/;
const DEVICE_PATHS = /^(\/[^:,]+)(?::(\/[^:,]+))?(?::([rwm]{1,3}))?$/;

function parseDevice(text: string): Result<Device, string> {
  if (CDI_NAME.test(text)) return ok({ cdiName: text });
  const [, source, target, permissions = "rwm"] = DEVICE_PATHS.exec(text) ?? [];
  if (source !== undefined && new Set(permissions).size === permissions.length) {
    return ok({ source, target: target ?? source, permissions });
  }
  return err(`"${text}" is not a device: write PATH[:TARGET][:rwm], such as /dev/fuse`);
}

export const DEVICES = listOf<Device>("devices", ",", {
  parse: parseDevice,
  format: (device) =>
    "cdiName" in device
      ? device.cdiName
      : `${device.source}:${device.target}:${device.permissions}`,
});

/** A request to one of the engine's device drivers. */
export interface DeviceRequest {
  /** Empty for any driver that has the capabilities. */
  readonly driver: string;
  /** -1 for all devices, and 0 if `ids` selects them. */
  readonly count: number;
  readonly ids: readonly string[];
  readonly capabilities: readonly string[];
  /** Each is `KEY=VALUE`. */
  readonly options: readonly string[];
}

const LIST_FIELDS = ["device", "capabilities", "options"];

/** Reads `2`, `all` or `driver=nvidia,device=0,1`. A bare value continues the list before it. */
function requestFields(text: string): readonly (readonly [key: string, value: string])[] {
  let bareKey = "count";
  // `docker run` needs quotes around a field that contains commas.
  return text
    .replaceAll('"', "")
    .split(",")
    .map((field) => {
      const [, key = bareKey, value = ""] = /^(?:([^=]*)=)?([^]*)$/.exec(field.trim()) ?? [];
      bareKey = LIST_FIELDS.includes(key) ? key : "count";
      return [key, value];
    });
}

function parseDeviceRequest(text: string): Result<DeviceRequest, string> {
  const fields = requestFields(text);
  const valuesOf = (name: string): string[] =>
    fields.filter(([key]) => key === name).map(([, value]) => value);
  const [ids, capabilities] = [valuesOf("device"), valuesOf("capabilities")];
  const [count, driver = ""] = [valuesOf("count").at(-1), valuesOf("driver").at(-1)];
  const isValid =
    fields.every(([key, value]) => ["count", "driver", ...LIST_FIELDS].includes(key) && value) &&
    /^(?:all|-1|[1-9]\d{0,3})$/.test(count ?? "all");
  if (!isValid) return err(`"${text}" is not a GPU request: write all, a number, or device=0,1`);
  if (count !== undefined && ids.length > 0) {
    return err(`"${text}" has both a count and devices: remove one of them`);
  }
  return ok({
    driver,
    count: ids.length > 0 ? 0 : count === "all" ? -1 : Number(count ?? 1),
    ids,
    capabilities: capabilities.length > 0 ? capabilities : ["gpu"],
    options: valuesOf("options"),
  });
}

function formatDeviceRequest(request: DeviceRequest): string {
  const { driver, count, ids, capabilities, options } = request;
  return [
    ...(count === 0 ? [] : [count < 0 ? "all" : String(count)]),
    ...(driver === "" ? [] : [`driver=${driver}`]),
    ...ids.map((id) => `device=${id}`),
    ...(capabilities.join() === "gpu" ? [] : capabilities.map((each) => `capabilities=${each}`)),
    ...options.map((each) => `options=${each}`),
  ].join(",");
}

export const DEVICE_REQUESTS = listOf<DeviceRequest>("requests", ";", {
  parse: parseDeviceRequest,
  format: formatDeviceRequest,
});

const SECURITY_OPTIONS = [
  /^(?:no-new-privileges|writable-cgroups)(?:=(?:true|false))?$/,
  /^apparmor=[^\s,]+$/,
  /^label=(?:disable|(?:user|role|type|level|filetype):[^\s,]+(?:,c[\d.c]+)*)$/,
  /^seccomp=(?:unconfined|builtin)$/,
  /^systempaths=unconfined$/,
];

/** Returns `KEY=VALUE`, also for the deprecated `KEY:VALUE`. */
function parseSecurityOption(text: string): Result<string, string> {
  const option = text === "disable" ? "label=disable" : text.replace(/^([\w-]+):/, "$1=");
  if (SECURITY_OPTIONS.some((pattern) => pattern.test(option))) return ok(option);
  return err(
    `"${text}" is not a security option: write no-new-privileges, apparmor=PROFILE, ` +
      "label=…, seccomp=unconfined, seccomp=JSON or systempaths=unconfined",
  );
}

const PLAIN_OPTIONS = listOf<string>(
  "options",
  ",",
  { parse: parseSecurityOption, format: (option) => option },
  // An SELinux level has commas between its categories: `label=level:s0:c100,c200`.
  /,(?!c\d)/,
);

const PROFILE_START = "seccomp={";
/** Docker's default profile has about 10,000 characters. */
const MAX_PROFILE_LENGTH = 65_536;

/** The last option can be a seccomp profile in JSON, which has commas of its own. */
export const SECURITY_OPTION_LIST: ValueType<readonly string[]> = {
  ...PLAIN_OPTIONS,
  parse: (text) => {
    const start = `,${text}`.indexOf(`,${PROFILE_START}`);
    if (start < 0) return PLAIN_OPTIONS.parse(text);
    const profile = text.slice(start).trimEnd();
    if (profile.length > MAX_PROFILE_LENGTH || !profile.endsWith("}")) {
      return err(`a seccomp profile must come last, with at most ${MAX_PROFILE_LENGTH} characters`);
    }
    const others = start === 0 ? ok([]) : PLAIN_OPTIONS.parse(text.slice(0, start - 1));
    return others.ok ? ok([...others.value, profile]) : others;
  },
  format: (options) =>
    PLAIN_OPTIONS.format(
      options.map((each) => (each.startsWith(PROFILE_START) ? "seccomp=custom" : each)),
    ),
};

/** `z` shares the files between containers, and `Z` makes them private to one. */
export const RELABELS = listOf<{ readonly target: string; readonly mode: string }>("mounts", ",", {
  parse: (text) => {
    const [, target, mode = ""] = /^(\/[^:]*):([zZ])$/.exec(text) ?? [];
    return target
      ? ok({ target, mode })
      : err(`"${text}" is not a mount: write TARGET:z or TARGET:Z`);
  },
  format: ({ target, mode }) => `${target}:${mode}`,
});
