// A sample of a stored shell.
import { asHumanId } from "../../src/core/ids.ts";
import type { Shell } from "../../src/core/records/shell.ts";
import { requestId } from "./samples.ts";

export function sampleShell(over: Partial<Shell> = {}): Shell {
  const createdAt = over.createdAt ?? 1_800_000_000_000;
  return {
    id: "sh-4k7m2qx",
    state: "open",
    grant: requestId("1"),
    holder: { human: asHumanId("slack:T1/U1"), userId: "U1", name: "ana" },
    clusterUser: "ana@example.test",
    target: { cluster: "prod", namespace: "shop", pod: "cart-0", podUid: "uid-1", container: "cart", command: ["sh"] },
    createdAt,
    leaseUntil: createdAt + 10_000,
    openedAt: createdAt,
    end: null,
    ...over,
  };
}
