src/approvals/policy/policy.ts:
  'decideWithSteps: question.steps === undefined': It only saves work. Without steps, the reduction below returns its first value, which is the same decision.
  'decideWithImplied: combined.kind === "deny"': It only saves work. `mergeDecisionPart` returns a denied whole unchanged.
  'decideWithImplied: !(part.needsRule || isRestricted(policy, part))': It only saves work. An implied question that no restricting rule or freeze concerns is allowed, and `mergeDecisionPart` then returns the whole unchanged.
src/approvals/policy/by-rules.ts:
  'checkEachPlaceAllowed: rule.effect.kind !== "deny"': A deny rule that may match a place has either denied above, or is replaced there by a rule that denies or covers the place. Only a circle of replacements leaves the place uncovered, and loading refuses that.
src/approvals/policy/rules-in-force.ts:
  'isUnreplaced: other !== rule': The next condition is false for the rule itself, since `further` holds it. Loading also refuses a rule that replaces itself.
src/approvals/policy/implied.ts:
  'withIntent: intent === question.verb': Only `isOfVerb` reads the intent, after the verb has failed to match the same patterns. An intent that equals the verb fails too.
src/approvals/quorum/quorum.ts:
  'solveNeed: leaves.length === 0': No alternative is empty. `needLeaves` yields at least one leaf in each, and `alternatives` yields nothing for a need without parts.
  'needLeaves: !Number.isInteger(distinctGroups)': The schema takes only whole numbers. For a fraction, `subsets` never reaches the size 0, so it yields no alternative either.
  'fewestMissing: missing.length === 0': It only ends the search early. No later assignment can be better than a full one.
  'withoutImplied: at !== index': The last condition is false for the part itself, since it does not come before itself and is always within itself.
src/approvals/lifecycle/run-step.ts:
  'digestEffects: effect.kind === "ask"': Only `notifyLevel` returns an `ask` effect, and always together with a `card` effect.
src/approvals/policy/catalogued-risks.ts:
  'withoutCataloguedRisks: catalogued.length === 0': It only saves work. With no risk left out, the same question is decided twice, and the stricter of two equal decisions is the first.
