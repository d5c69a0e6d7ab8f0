src/features/forms/present/submit.ts:
  'keepChangedValues: isRefusal(target)': The kind of a refusal is `refusal` and not `object`, so the next operand gives the same answer.
