// Generates the last hour of the sample shop's logs, for fakes. Its newest checkout crashes, and logs why.

import { minuteMs } from "../../../src/core/time/duration.ts";
import type { FakeSystemCall } from "./fake.ts";

export interface SampleLine {
  readonly atMs: number;
  readonly namespace: string;
  readonly pod: string;
  /** "" where the shipper found none: it is then in the text, or nowhere. */
  readonly level: string;
  readonly text: string;
}

/** The value of the field or attribute `cluster` in all sample lines and spans. */
export const sampleCluster = "prod-eu-1";

/** How many minutes before the end the sample begins. */
const begins = 60;
const usually = 22;

const running = ["checkout-6d5f9c7b8d-x2x4q", "checkout-6d5f9c7b8d-kvt7m"];
const crashing = ["checkout-7c9d5f6b8b-h5z9w", "checkout-7c9d5f6b8b-q8rtj"];

type Said = Omit<SampleLine, "atMs" | "namespace"> & { readonly namespace?: string };

/** `released` and `fixed` are in minutes before the end. */
function linesInMinute(minute: number, released: number, fixed: number): readonly Said[] {
  const ms = 3 + ((minute * 7) % 23);
  const served = running.map((pod) => ({ pod, level: "info", text: `order ${9_000 - minute} placed in ${ms} ms` }));
  return [
    ...served,
    { pod: "payments-5f7d8c6b9c-tz6vn", level: "info", text: `POST /charge 200 in ${ms * 4} ms` },
    ...(minute % 25 === 0
      ? [{ pod: "payments-5f7d8c6b9c-tz6vn", level: "error", text: `card network timeout after ${ms * 100} ms` }]
      : []),
    ...(minute === 41 ? untidy : []),
    { namespace: "data", pod: "postgres-0", level: "error", text: `duplicate key: customer ${400 + minute} exists` },
    ...(minute > released || minute < fixed ? [] : crashing.flatMap((pod) => crashOf(pod, released - minute + 1))),
  ];
}

const [cart, search] = ["cart-0", "search-7f6b9d8c5b-w9n4t"];

/** Each team logs in its own way: Java with a stack trace, Go as JSON, Python, and klog. */
const untidy: readonly Said[] = [
  {
    pod: cart,
    level: "",
    text: "12:00:01.337 [http-nio-8080-exec-4] ERROR c.a.cart.CartService - could not price the cart",
  },
  {
    pod: cart,
    level: "",
    text: 'java.lang.NullPointerException: Cannot invoke "Coupon.value()" because "coupon" is null',
  },
  { pod: cart, level: "", text: "\tat com.acme.cart.CartService.total(CartService.java:88)" },
  {
    pod: search,
    level: "warn",
    text: '{"level":"warn","msg":"cache miss","error":"lookup redis.shop.svc.cluster.local: no such host"}',
  },
  { pod: search, level: "", text: "WARNING:indexer:skipped 3 products without a title" },
  {
    namespace: "kube-system",
    pod: "kube-proxy-x7v2k",
    level: "",
    text: 'E0105 12:00:01.000000 1 proxier.go:1564] "Sync failed"',
  },
];

const crashOf = (pod: string, attempt: number): readonly Said[] => [
  { pod, level: "warn", text: `retrying payment gateway handshake, attempt ${attempt}` },
  { pod, level: "error", text: "payment gateway handshake failed: unknown field 'currencyCode' (want 'currency')" },
  { pod, level: "", text: "panic: capabilities: required setting PAYMENTS_API_VERSION is not set" },
];

/** In the order in which they were written. */
export function sampleLines(untilMs: number, trouble?: FakeSystemCall["trouble"]): readonly SampleLine[] {
  const before = (ms: number): number => Math.floor((untilMs - ms) / minuteMs);
  const released = trouble === undefined ? usually : before(trouble.fromMs);
  const fixed = typeof trouble?.untilMs === "number" ? before(trouble.untilMs) : 0;
  return Array.from({ length: begins }, (_, index) => begins - index).flatMap((minute) =>
    linesInMinute(minute, released, fixed).map((said, index) => ({
      namespace: "shop",
      ...said,
      atMs: untilMs - minute * minuteMs + index * 1_000,
    })),
  );
}
