"""All chance of one client: a seeded generator with the few ways of choosing that the grammar
needs."""

import random


class Draw:
    """`features` are those of features.py that may be used. If `is_repeatable`, the SQL does the
    same whenever and wherever it runs on the same content."""

    def __init__(self, seed, features, is_repeatable=False):
        self.random = random.Random(seed)
        self.features = features
        self.is_repeatable = is_repeatable

    def one_in(self, count):
        """True once in `count` calls, on average."""
        return self.random.randrange(count) == 0

    def number(self, low, high):
        """Both ends are included."""
        return self.random.randint(low, high)

    def pick(self, *choices):
        return self.random.choice(choices)

    def pick_from(self, choices):
        return self.random.choice(choices)

    def pick_weighted(self, weights):
        """A key of the dictionary `weights`."""
        return self.random.choices(list(weights), list(weights.values()))[0]

    def some(self, choices, least=1, most=None):
        """Different ones of `choices`, in any order."""
        most = len(choices) if most is None else min(most, len(choices))
        return self.random.sample(list(choices), self.random.randint(min(least, most), most))

    def shuffled(self, items):
        return self.random.sample(list(items), len(items))
