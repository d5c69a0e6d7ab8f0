src/config/sections/named/code-words.ts:
  'findCodeWords: at <= program': The operand before it implies it. Only position 0 and a wrapper's words are marked as a program, and `program` is raised to the last of those words as they are marked.
