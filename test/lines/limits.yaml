limits: { commandsPerMinute: 1000 }
