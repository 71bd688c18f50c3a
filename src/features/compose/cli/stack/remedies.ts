const NAME = "use letters, digits, dashes and underscores in its name and the stack's";
const TEMPLATE = 'correct the template, or write {{"{{"}} for literal braces';

/** Matched against the field's path without the object's name. The first match wins. */
const REMEDIES: readonly (readonly [RegExp, string])[] = [
  [/^services$/, NAME],
  [/^services\.image/, "write NAME:TAG with a lowercase name, and set its variables"],
  [/\.constraints/, "write KEY==VALUE or KEY!=VALUE, such as node.role==manager"],
  [/\.memory$/, "use a size with a unit, such as 64M"],
  [/\.cpus$/, "use a number of CPUs, such as 0.5"],
  [
    /^services\.(?:ports|deploy\.endpoint_mode)/,
    "do not publish a port twice, and use mode: host with dnsrr",
  ],
  [/^services\.(?:environment|env_file|hostname)/, TEMPLATE],
  [/^services\.dns/, "use an address, such as 10.0.0.2"],
  [/^services\.healthcheck/, "use a longer duration, such as 5s"],
  [/^(?:secrets|configs)$/, "check its name, its data and its drivers"],
];

/** Suggests a fix for a field that the managers' validation rejects. */
export function remedyFor([section = "", , ...keys]: readonly string[]): string {
  const field = [section, ...keys].join(".");
  return REMEDIES.find(([pattern]) => pattern.test(field))?.[1] ?? "correct or remove it";
}
