import { isIP } from "node:net";
import * as fc from "fast-check";
import { parseFileFlag, parseNetworkFlag } from "../../src/cli/notation/attachment.ts";
import { parseCapability } from "../../src/cli/notation/capability.ts";
import { parseCsvRecord } from "../../src/cli/notation/csv.ts";
import { parseExtraHost, parseIp } from "../../src/cli/flags/extra-host.ts";
import { parseGenericResource } from "../../src/cli/flags/generic-resource.ts";
import { parseHost } from "../../src/cli/client/host.ts";
import { parseFilter, parseLabel, parseScale } from "../../src/cli/notation/key-value.ts";
import { parseMount } from "../../src/cli/flags/mount.ts";
import { parseListenAddress, parseManagerAddress } from "../../src/cli/notation/node-address.ts";
import { parsePreference } from "../../src/cli/notation/preference.ts";
import { parsePublish } from "../../src/cli/flags/publish.ts";
import { sinceQuery } from "../../src/cli/flags/since.ts";
import { parseUlimit } from "../../src/cli/flags/ulimit.ts";
import { hasField, roundTrips, testParser } from "./text-parser.ts";

const WORDS = ["web", "a", "db-1", "x.y", "constructor", "__proto__", "Zone_1", "é"];
const word = fc.constantFrom(...WORDS);
const anyText = fc.oneof(word, fc.string({ minLength: 1 }));
const portNumber = fc.integer({ min: 1, max: 65_535 });

const csv = (fields: readonly string[]): string =>
  fields.map((each) => (/[",]/.test(each) ? `"${each.replaceAll('"', '""')}"` : each)).join(",");

testParser({
  name: "parseCsvRecord",
  parse: parseCsvRecord,
  valid: fc.array(fc.string(), { minLength: 1 }).map((fields) => [csv(fields), fields] as const),
  isCorrect: roundTrips(parseCsvRecord, csv),
  samples: ['a,"b ""c"", d",e=f'],
});

const publishedPort = fc.record({
  Protocol: fc.constantFrom("tcp", "udp", "sctp"),
  TargetPort: portNumber,
  PublishedPort: portNumber,
  PublishMode: fc.constantFrom("ingress", "host"),
});

testParser({
  name: "parsePublish",
  parse: parsePublish,
  valid: publishedPort.chain((each) => {
    const { Protocol: protocol, TargetPort: target, PublishedPort: published } = each;
    const long = `published=${published},target=${target},protocol=${protocol},mode=${each.PublishMode}`;
    const short = `${published}:${target}/${protocol}`;
    return fc.constantFrom(
      [long, [each]] as const,
      [short, [{ ...each, PublishMode: "ingress" }]] as const,
    );
  }),
  isCorrect: (_, ports) =>
    ports.every(
      ({ TargetPort: target = 0, PublishedPort: published = 1 }) =>
        Math.min(target, published) >= 1 && Math.max(target, published) <= 65_535,
    ),
  samples: ["published=8080,target=80,protocol=udp,mode=host", "8080-8081:80-81/tcp"],
});

testParser({
  name: "parseMount",
  parse: parseMount,
  valid: fc
    .record({
      source: anyText,
      target: anyText,
      label: word,
      value: fc.string(),
      nocopy: fc.boolean(),
    })
    .map(({ source, target, label, value, nocopy }) => [
      csv([
        ...[
          "type=volume",
          `source=${source}`,
          `target=${target}`,
          `volume-label=${label}=${value}`,
        ],
        `volume-nocopy=${nocopy}`,
      ]),
      {
        Type: "volume",
        Source: source,
        Target: target,
        VolumeOptions: {
          ...(nocopy && { NoCopy: true }),
          Labels: Object.fromEntries([[label, value]]),
        },
      },
    ]),
  isCorrect: (text, { Type: type, Target: target }) => hasField(text, target) && type !== "",
  samples: ["type=bind,source=/data,target=/data,bind-propagation=shared,readonly"],
});

testParser({
  name: "parseNetworkFlag",
  parse: parseNetworkFlag,
  valid: fc.record({ name: word, alias: anyText, key: word, value: fc.string() }).map((each) => {
    const { name, alias, key, value } = each;
    const driverOptions = Object.fromEntries([[key, value]]);
    const text = csv([`name=${name}`, `alias=${alias}`, `driver-opt=${key}=${value}`]);
    return [text, { name, aliases: [alias], driverOptions }];
  }),
  isCorrect: (text, { name }) => hasField(text, name),
  samples: ["name=backend,alias=web,driver-opt=key=value", "backend"],
});

const id = fc.nat(70_000).map(String);

testParser({
  name: "parseFileFlag",
  parse: parseFileFlag,
  valid: fc
    .record({ source: anyText, target: anyText, uid: id, gid: id, mode: fc.nat(0o7777) })
    .map((flag) => {
      const { source, target, uid, gid, mode } = flag;
      const fields = [`source=${source}`, `target=${target}`, `uid=${uid}`, `gid=${gid}`];
      return [csv([...fields, `mode=0${mode.toString(8)}`]), flag];
    }),
  isCorrect: (text, { source, mode }) => hasField(text, source) && mode >= 0,
  samples: ["source=key,target=/run/key,uid=0,gid=0,mode=0440"],
});

testParser({
  name: "parseLabel",
  parse: parseLabel,
  valid: fc.tuple(word, fc.string()).map((pair) => [pair.join("="), pair]),
  isCorrect: (text, [key, value]) => text.startsWith(key) && text.endsWith(value),
  samples: ["key=value"],
});

testParser({
  name: "parseFilter",
  parse: parseFilter,
  valid: fc.tuple(fc.constantFrom("name", "label"), word).map((pair) => [pair.join("="), pair]),
  isCorrect: (text, [, value]) => text.trim().endsWith(value),
  samples: ["label=key=value"],
});

testParser({
  name: "parseScale",
  parse: parseScale,
  valid: fc
    .tuple(word, id)
    .map(([service, replicas]) => [`${service}=${replicas}`, { service, replicas }]),
  samples: ["web=3"],
});

testParser({
  name: "parsePreference",
  parse: parsePreference,
  valid: word.map((key) => [`spread=node.labels.${key}`, `node.labels.${key}`]),
  isCorrect: (text, descriptor) => text === `spread=${descriptor}`,
  samples: ["spread=node.labels.zone"],
});

testParser({
  name: "parseGenericResource",
  parse: parseGenericResource,
  valid: fc
    .tuple(word, fc.nat())
    .map(([kind, count]) => [
      `${kind}=${count}`,
      { DiscreteResourceSpec: { Kind: kind, Value: count } },
    ]),
  samples: ["gpu=2"],
});

testParser({
  name: "parseCapability",
  parse: parseCapability,
  valid: fc.constantFrom(["net_admin", "CAP_NET_ADMIN"], ["ALL", "ALL"], ["CAP_KILL", "CAP_KILL"]),
  isCorrect: (_, name) => /^(ALL|CAP_[A-Z0-9_]+)$/.test(name),
  samples: ["CAP_NET_ADMIN"],
});

const ip = fc.oneof(fc.ipV4(), fc.ipV6());

testParser({
  name: "parseExtraHost",
  parse: parseExtraHost,
  valid: fc
    .tuple(word, ip, fc.boolean())
    .map(([host, address, bare]) => [
      `${host}:${bare ? address : `[${address}]`}`,
      `${address} ${host}`,
    ]),
  isCorrect: (_, line) => line.startsWith("host-gateway ") || isIP(line.split(" ")[0] ?? "") !== 0,
  samples: ["db:10.0.0.5", "node:host-gateway"],
});

testParser({
  name: "parseIp",
  parse: parseIp,
  valid: ip.map((address) => [address, address]),
  isCorrect: (_, address) => isIP(address) !== 0,
  samples: ["fd00::1"],
});

testParser({
  name: "parseHost",
  parse: parseHost,
  valid: fc.tuple(fc.domain(), portNumber).map(([hostname, port]) => {
    const text = `tcp://${hostname}:${port}`;
    return [text, { kind: "tcp", hostname, port, text }] as const;
  }),
  isCorrect: (_, address) => address.kind === "unix" || address.port <= 65_535,
  samples: ["tcp://[fd00::1]:2376"],
});

testParser({
  name: "parseListenAddress",
  parse: parseListenAddress,
  valid: fc
    .tuple(fc.ipV4(), portNumber)
    .map(([host, port]) => [`${host}:${port}`, `${host}:${port}`]),
  isCorrect: (_, address) => /:\d+$/.test(address),
  samples: ["[fd00::1]:2377"],
});

testParser({
  name: "parseManagerAddress",
  parse: parseManagerAddress,
  valid: fc
    .tuple(fc.domain(), portNumber)
    .map(([host, port]) => [`${host}:${port}`, `${host}:${port}`]),
  isCorrect: (_, address) => /:\d+$/.test(address),
  samples: ["[fd00::1]:2377"],
});

testParser({
  name: "parseUlimit",
  parse: parseUlimit,
  valid: fc.tuple(fc.nat(), fc.nat()).map(([a, b]) => {
    const [soft, hard] = [Math.min(a, b), Math.max(a, b)];
    return [`nofile=${soft}:${hard}`, { Name: "nofile", Soft: soft, Hard: hard }];
  }),
  isCorrect: (_, { Soft: soft, Hard: hard }) => hard === -1 || soft <= hard,
  samples: ["nofile=1024:2048"],
});

/** Valid dates only: no February 30 and no hour 24. */
const timestamp = fc
  .date({ min: new Date(0), max: new Date("2200-01-01"), noInvalidDate: true })
  .map(
    (date) => [date.toISOString().replace(/\.\d+/, ""), Math.floor(date.getTime() / 1000)] as const,
  );

testParser({
  name: "sinceQuery",
  parse: (text) => sinceQuery(text, 1e12 + 0.9999999),
  valid: timestamp.map(([text, seconds]) => [text, String(seconds)]),
  isCorrect: (text, query) => {
    const [, year, month, day] = /^(\d{4})-(\d\d)-(\d\d)/.exec(text) ?? [];
    const isDay =
      year === undefined ||
      Number(day) <= new Date(Date.UTC(Number(year), Number(month), 0)).getUTCDate();
    return isDay && /^-?\d+(\.\d{1,9})?$/.test(query);
  },
  samples: ["2013-01-02T13:23:37.123Z"],
});
