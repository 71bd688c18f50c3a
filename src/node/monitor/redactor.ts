import type { TaskSpec } from "../../model/generated/types.ts";

/** Shorter values, such as "1" or "on", occur in any text by chance. */
const MIN_LENGTH = 4;
export const REDACTED = "[redacted]";

/** Removes sensitive values from error texts, in which an engine may repeat any part of a spec. */
export class Redactor {
  /** Indexed by prefix, so that a text is scanned once and not once per value. */
  readonly #values = new Map<string, Set<string>>();
  readonly #specs = new Set<TaskSpec>();

  add(value: string): void {
    for (const line of value.split("\n").map((each) => each.trim())) {
      if (line.length < MIN_LENGTH) continue;
      const prefix = line.slice(0, MIN_LENGTH);
      this.#values.set(prefix, (this.#values.get(prefix) ?? new Set<string>()).add(line));
    }
  }

  addSpec(spec: TaskSpec | undefined): void {
    if (!spec?.container || this.#specs.has(spec)) return;
    this.#specs.add(spec);
    const { env, command, args, healthcheck, mounts, pullOptions } = spec.container;
    const drivers = [spec.logDriver, ...mounts.map((mount) => mount.volumeOptions?.driverConfig)];
    const values = [
      env.map((entry) => entry.slice(entry.indexOf("=") + 1)),
      drivers.flatMap((driver) => Object.values(driver?.options ?? {})),
      command,
      args,
      healthcheck?.test ?? [],
      pullOptions?.registryAuth ?? [],
    ];
    for (const value of values.flat()) this.add(value);
  }

  /** Also removes quotations, assigned values and URL credentials: their spec may be gone. */
  redact(text: string): string {
    return this.#withoutValues(text)
      .replace(/"(?:[^"\\]|\\.)*"?/g, `"${REDACTED}"`)
      .replace(/(?<![=!])=(?!=)\S+/g, `=${REDACTED}`)
      .replace(/:\/\/[^\s/]+@/g, `://${REDACTED}@`);
  }

  #withoutValues(text: string): string {
    let result = "";
    let hiddenUntil = 0;
    for (let at = 0; at < text.length; at++) {
      const wasHidden = at < hiddenUntil;
      for (const value of this.#values.get(text.slice(at, at + MIN_LENGTH)) ?? []) {
        if (text.startsWith(value, at)) hiddenUntil = Math.max(hiddenUntil, at + value.length);
      }
      if (!wasHidden) result += at < hiddenUntil ? REDACTED : text.charAt(at);
    }
    return result;
  }
}
