// Generates policies whose rules, freezes and break-glass tell verbs, objects, values and risks apart.
import * as fc from "fast-check";
import { asGroupName } from "../../../src/core/ids.ts";
import type { Match } from "../../../src/core/policy/match.ts";
import type { Policy, Rule } from "../../../src/core/policy/policy.ts";
import type { BreakGlass } from "../../../src/core/records/break-glass.ts";
import { makeMatch, makePolicy, makeRequirement, makeRule, minute, votes } from "../../approvals/make.ts";

const verbs = ["rollback", "set image", "scale", "sync", "apply", "promotion", "helm upgrade"];
const names = ["deals", "mailer", "left", "right", "front", "back", "plain", "limits"];
const verb = fc.constantFrom(...verbs);
const expression = (text: string): Partial<Match> => ({ if: { expression: text, zone: "UTC" } });

/** Without the conditions that exist to tell ways apart: `repositories`, `args.runbook`, and the risks of an owner. */
const condition: fc.Arbitrary<Partial<Match>> = fc.oneof(
  fc.subarray(verbs, { minLength: 1 }).map((some) => ({ verbs: some })),
  verb.map((one) => ({ verbs: [one] })),
  verb.map((one) => expression(`typed == "${one}"`)),
  fc.tuple(fc.constantFrom("verb ==", "typed !="), verb).map(([asks, one]) => expression(`${asks} "${one}"`)),
  fc.subarray(names, { minLength: 1 }).map((some) => ({ names: some })),
  fc.subarray(names, { minLength: 1 }).map((some) => ({ args: { target: some.map((name) => `*/${name}`) } })),
  fc.constantFrom<Partial<Match>>(
    { args: { images: ["*:latest*"] } },
    { args: { images: ["*:v3*", "*:v1"] } },
    { args: { replicas: ["0", "1"] } },
    { args: { replicas: ["2", "3"] } },
    { args: { namespace: ["argocd"] } },
    { args: { set: ["replicas=*"] } },
    expression("has(args.replicas) && int(args.replicas) < 3"),
  ),
  fc.constantFrom<Partial<Match>>(
    { labels: { tier: "critical" } },
    { withoutLabels: ["tier"] },
    { kinds: ["configmap"] },
    { namespaces: ["marketing", "web"] },
    { incident: ["sev1"] },
  ),
  fc.constantFrom<Partial<Match>>(
    { risks: ["scale-to-zero", "scale-down"] },
    { risks: ["mutable-tag"] },
    { risks: ["runs-code"] },
    { newRisks: ["all-pods-restart"] },
  ),
);

const match = fc
  .array(condition, { minLength: 1, maxLength: 2 })
  .map((all): Partial<Match> => Object.assign({}, ...all));

const approvals = fc
  .tuple(fc.integer({ min: 1, max: 2 }), fc.constantFrom("platform", "security"))
  .map(([count, group]): Rule["effect"] => ({ kind: "approvals", requirement: makeRequirement(votes(count, group)) }));
const allow = fc.constant<Rule["effect"]>({ kind: "allow" });
const deny = fc.constant<Rule["effect"]>({ kind: "deny", reason: "No." });

const rule = fc.record({
  when: match,
  effect: fc.oneof(allow, approvals, deny),
  /** The first rule, the one before, or none. */
  replaces: fc.constantFrom("first", "previous", null),
  maxReplicas: fc.constantFrom(null, null, null, 2),
});

const breakGlassFor = (when: Partial<Match>, exceptRisks: BreakGlass["exceptRisks"]): BreakGlass => ({
  groups: [asGroupName("engineers")],
  match: makeMatch(when),
  exceptRisks,
  startWithinMs: minute,
  maxForMs: null,
  reason: { kind: "required" },
  tell: [],
  assurance: "none",
  throughFreezes: false,
  openUses: 1,
  review: { group: asGroupName("security"), count: 1, withinMs: minute, escalateTo: null },
});

const always = { kind: "between", from: 0, until: Number.MAX_SAFE_INTEGER } as const;

export const policies: fc.Arbitrary<Policy> = fc
  .record({
    first: fc.record({
      when: fc.oneof({ arbitrary: fc.constant({}), weight: 5 }, match),
      effect: fc.oneof(approvals, approvals, allow),
    }),
    more: fc.array(rule, { minLength: 1, maxLength: 4 }),
    freeze: fc.oneof({ arbitrary: fc.constant(null), weight: 3 }, match),
    breakGlass: match,
    exceptRisks: fc.constantFrom<BreakGlass["exceptRisks"]>([], [], ["scale-down"]),
  })
  .map(({ first, more, freeze, breakGlass, exceptRisks }) => {
    const rules = more.map(({ when, effect, replaces, maxReplicas }, index): Rule => {
      const replaced = effect.kind === "deny" || replaces === null ? null : `rule-${replaces === "first" ? 0 : index}`;
      const limits = effect.kind === "deny" || maxReplicas === null ? {} : { limits: { replicas: maxReplicas } };
      return { ...makeRule(`rule-${index + 1}`, when, effect, replaced), ...limits };
    });
    const freezes =
      freeze === null ? [] : [{ name: "freeze", match: makeMatch(freeze), window: always, reason: "No." }];
    const policy = makePolicy([makeRule("rule-0", first.when, first.effect), ...rules], freezes);
    return { ...policy, breakGlass: breakGlassFor(breakGlass, exceptRisks) };
  });
