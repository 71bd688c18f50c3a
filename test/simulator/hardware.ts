import type { SimMachine } from "./machine.ts";

const replaced = new WeakMap<SimMachine, string>();

/** A machine that is made from an image counts as its original, until `replaceHardware`. */
export function hardwareOf(machine: SimMachine): string {
  return replaced.get(machine) ?? machine.name;
}

export function replaceHardware(machine: SimMachine): void {
  replaced.set(machine, `${hardwareOf(machine)}+`);
}
