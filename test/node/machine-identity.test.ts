import test from "ava";
import { comparableUuid } from "../../src/node/addresses/identify-machine.ts";
import {
  isOtherMachine,
  updatedIdentity,
  type MachineIdentity,
} from "../../src/node/state/machine-identity.ts";

const BEFORE = { hardware: "h", system: "s", address: "192.0.2.1", mac: "m" };
const CASES: readonly (readonly [string, Partial<MachineIdentity>, boolean])[] = [
  ["a new address from DHCP", { address: "192.0.2.2" }, false],
  ["a new network card", { mac: "new" }, false],
  ["a read-only root", { system: "new" }, false],
  ["facts that cannot be read", { hardware: "", system: "", mac: "" }, false],
  ["a clone that keeps its machine-id and addresses", { hardware: "new" }, true],
  ["a clone that keeps its UUID", { address: "192.0.2.2", mac: "new" }, true],
  ["a state directory on another system", { hardware: "", system: "new" }, true],
];

for (const [name, change, isOther] of CASES)
  test(`machine identity: ${name} means ${isOther ? "another" : "the same"} machine`, (t) => {
    t.is(isOtherMachine(BEFORE, { ...BEFORE, ...change }), isOther);
  });

test("machine identity: a start before the network is up keeps the MAC address", (t) => {
  t.deepEqual(updatedIdentity(BEFORE, { ...BEFORE, mac: "" }), BEFORE);
});

test("machine identity: a UUID's case and byte order do not count", (t) => {
  t.is(
    comparableUuid("00112233-4455-6677-8899-AABBCCDDEEFF"),
    comparableUuid("33221100-5544-7766-8899-aabbccddeeff"),
  );
});
