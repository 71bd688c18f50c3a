import { getHeapStatistics } from "node:v8";
import { Counter, Gauge, Histogram, Registry } from "prom-client";
import { TIMINGS, counter, gauge, type MetricFamily, type Metrics } from "../metrics.ts";

/** Includes all of Go's default buckets, which SwarmKit uses. */
const BUCKETS = [0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 120];
const LOOP_SAMPLE_MS = 250;

/** Records metrics and renders them in Prometheus' text format. */
export class PrometheusMetrics implements Metrics {
  readonly #registry = new Registry();
  readonly #histograms = new Map<string, Histogram>();
  readonly #requests = new Counter({
    name: "skein_api_requests_total",
    help: "Finished API requests.",
    labelNames: ["route", "code"],
    registers: [this.#registry],
  });
  readonly #requestSeconds = new Counter({
    name: "skein_api_request_seconds_total",
    help: "Total duration of finished API requests, including streams.",
    labelNames: ["route"],
    registers: [this.#registry],
  });
  #loopTimer: NodeJS.Timeout | undefined;

  constructor() {
    const registers = [this.#registry];
    for (const [timing, [name, help]] of Object.entries(TIMINGS)) {
      this.#histograms.set(timing, new Histogram({ name, help, buckets: BUCKETS, registers }));
    }
  }

  observe(timing: keyof typeof TIMINGS, ms: number): void {
    // A span between the timestamps of two leaders can be negative.
    this.#histograms.get(timing)?.observe(Math.max(0, ms) / 1000);
  }

  countRequest(route: string, status: number, ms: number): void {
    this.#requests.inc({ route, code: status });
    this.#requestSeconds.inc({ route }, ms / 1000);
  }

  /** Each call uses a new registry, so that series of removed objects disappear. */
  render(families: readonly MetricFamily[]): Promise<string> {
    this.#loopTimer ??= this.#sampleEventLoop();
    const registry = Registry.merge([this.#registry]);
    for (const { type, name, help, samples } of [...families, ...processMetrics()]) {
      if (!samples[0]) continue;
      const options = { name, help, labelNames: Object.keys(samples[0][0]), registers: [registry] };
      const metric = type === "counter" ? new Counter(options) : new Gauge(options);
      for (const [labels, value] of samples) metric.inc(labels, value);
    }
    return registry.metrics();
  }

  /** Starts with the first scrape, so that an unmonitored daemon is not woken for it. */
  #sampleEventLoop(): NodeJS.Timeout {
    let lastMs = performance.now();
    return setInterval(() => {
      const nowMs = performance.now();
      this.observe("eventLoop", nowMs - lastMs - LOOP_SAMPLE_MS);
      lastMs = nowMs;
    }, LOOP_SAMPLE_MS).unref();
  }
}

/** Replaces the library's default metrics, which wake the process every 10 ms. */
function processMetrics(): readonly MetricFamily[] {
  const { user, system } = process.cpuUsage();
  const { rss, heapUsed } = memoryUsage();
  return [
    counter("process_cpu_seconds_total", "User and system CPU time.", (user + system) / 1e6),
    gauge("process_resident_memory_bytes", "Resident memory.", rss),
    gauge("process_start_time_seconds", "Unix time of the start.", performance.timeOrigin / 1000),
    gauge("nodejs_heap_size_used_bytes", "Used JavaScript heap.", heapUsed),
  ];
}

function memoryUsage(): Pick<NodeJS.MemoryUsage, "rss" | "heapUsed"> {
  try {
    return process.memoryUsage();
  } catch {
    // Linux needs /proc and a free descriptor for that. The peak is the nearest value.
    return {
      rss: process.resourceUsage().maxRSS * 1024,
      heapUsed: getHeapStatistics().used_heap_size,
    };
  }
}
