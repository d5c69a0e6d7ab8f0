src/dispatch/web/passkey.ts:
  'readAssertion: !isJsonObject(json)': For anything but an object, `textAt` returns an empty text, which the pattern below refuses.
src/dispatch/web/sign-in.ts:
  'renewGroups: stored.endedAt !== null': It only saves work. The store refuses to replace a link that has ended, which also returns null.
  'renewGroups: !(await tx.links.replace(next, stored.revision))': The link was read in this transaction, under the write lock. It has not ended, and its revision, account and subject are the stored ones.
src/audit/intact-line.ts:
  'readIntactLine: hashField === -1': Without that field, the hash is read from the ninth character on. `firstFields` demands a colon there, and no digest begins with one.
src/core/json/canonical-text.ts:
  'endOfMap: keyEnd === noMatch': The next condition is true too, since `units[-1]` is undefined.
