import test from "ava";
import { findingsOf } from "./support.ts";

const WEB = "services: {web: {image: app";

for (const [text, expected] of [
  [`${WEB}, deploy: {x-skein: {patience: 5m}}}}`, "services.web.deploy.x-skein: is ignored: put"],
  [
    `${WEB}, x-skien: {patience: 5m}}}`,
    "x-skien: is ignored: put Skein's settings in services.NAME.x-skein",
  ],
  [
    `${WEB}}}\nnetworks: {default: {x-skein: {ipv6: auto}}}`,
    "networks.default.x-skein: is ignored",
  ],
  [`${WEB}}}\nx-skein: {patience: 5m}`, "compose.yaml:2:1: x-skein: is ignored"],
  [`${WEB}, x-skein: {publish: 127.0.0.1}}}`, "x-skein.publish: is not supported: use ports"],
  [`${WEB}, x-skein: {skein.drain.limit: 1m}}}`, "is not supported: write drain_limit"],
  [`${WEB}}}\nsecrets: {key: {file: f, labels: [skein.a=b]}}`, "a secret has no setting skein.a"],
  [`${WEB}}}\nconfigs: {key: {file: f, labels: [skein.a=b]}}`, "a config has no setting skein.a"],
] as const) {
  test(`Skein's settings in a stack file: a mistake yields "${expected}"`, (t) => {
    const findings = findingsOf(text);

    t.is(findings.length, 1);
    t.true(findings[0]?.includes(expected), findings[0]);
  });
}

test("Skein's settings in a stack file: an anchor and other extensions cause no warning", (t) => {
  const text = `x-skein: &all {patience: 5m}\n${WEB}, x-skein: *all, x-skip: 1, deploy: {x-s: 1}}}`;

  t.deepEqual(findingsOf(text), []);
});
