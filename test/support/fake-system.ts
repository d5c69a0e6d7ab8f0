// A scripted external system with notices, found by their key, and runs, which take time and may start late.

import { textAt } from "../../src/core/json/json.ts";
import type { Effect, EffectKey, EffectState, EffectSystem, SendOutcome } from "../../src/core/ports/effects.ts";
import type { EffectChange } from "../../src/core/records/plan.ts";
import { refuse } from "../../src/core/refusal.ts";
import { defineChange } from "../../src/core/verbs/action.ts";
import { rest } from "../../src/core/verbs/params.ts";

type Next = "lost-before" | "lost-after" | "refused" | "killed-before" | "killed-after";

export class FakeSystem implements EffectSystem {
  identity = "https://notices.example";
  readonly clusters = ["production"];
  /** Key → what was made under it. */
  readonly made = new Map<EffectKey, string>();
  /** Keys of calls that could change something, in order. */
  readonly calls: EffectKey[] = [];
  /** Taken one by one: what the next call comes to in place of being answered. */
  readonly next: Next[] = [];
  /** Resolves when a call is under way that will never be answered. */
  readonly killed = Promise.withResolvers<void>();
  /** How runs end. */
  ends: "reached" | "failed" = "reached";

  open(change: EffectChange, key: EffectKey): Effect | null {
    const readState = async (): Promise<EffectState> => (this.made.has(key) ? "done" : "undone");
    const send = (): Promise<SendOutcome> => this.#send(key, textAt(change.input, "text"));
    if (change.effect === "notice") return { retry: "if-undone", readState, send };
    if (change.effect !== "run") return null;
    return {
      retry: "never",
      readState,
      send,
      follow: async (_signal, progress) => {
        progress({ done: 1, total: 2, message: "half of it ran" });
        return { kind: this.ends, message: `Run ${key} ended.` };
      },
    };
  }

  async #send(key: EffectKey, text: string): Promise<SendOutcome> {
    this.calls.push(key);
    const how = this.next.shift();
    if (how === "refused")
      return { kind: "refused", refusal: refuse("target-refuses", "The board is full.", "Ask its admin.") };
    if (how !== "lost-before" && how !== "killed-before") this.made.set(key, text);
    if (how === undefined) return { kind: "done" };
    if (how === "lost-before" || how === "lost-after") return { kind: "unknown", says: "no answer" };
    this.killed.resolve();
    return new Promise(() => undefined);
  }
}

/** `notice TEXT` and `run TEXT`, as a system's folder would have them. */
export const effectVerbs = (["notice", "run"] as const).map((effect) =>
  defineChange({
    name: effect,
    schema: 1,
    summary: `Make a ${effect}`,
    examples: [`${effect} hello`],
    needs: [],
    params: { text: rest({ usage: "TEXT", summary: "what it says" }) },
    observe: async () => null,
    decide: (_facts, { text }) => ({
      title: `Make the ${effect} ${text}`,
      changes: [{ kind: "effect", system: "notices", effect, on: "board", input: { text }, before: null }],
      goals: [{ kind: "effect", change: 0 }],
      undo: { kind: "none", because: "A notice stays." },
      risks: [],
      observations: [],
      notes: [],
      verifyWithinMs: 60_000,
      followUp: null,
    }),
  }),
);
