"""Splits typed text into words, with Chinese or English punctuation, and searches for words in any order."""

import re

_BETWEEN_WORDS = re.compile(r"[\s,;()，；、（）：“”·→]+|:\s")

_CHINESE_PUNCTUATION = str.maketrans("，、；。", ",,;.")


def plain_punctuation(text: str) -> str:
    """The text as if it had been typed without a Chinese input method: `，` is a comma."""
    return text.translate(_CHINESE_PUNCTUATION)


def items_of(text: str) -> list[str]:
    """The items of a list with commas or line breaks between them."""
    items = [item.strip() for item in re.split("[,\n]", plain_punctuation(text))]
    return [item for item in items if item]


def words_of(text: str) -> list[str]:
    """The words of a search, in lower case."""
    return [word for word in _BETWEEN_WORDS.split(text.casefold()) if word]


def has_word(text: str, word: str) -> bool:
    """Whether a text in lower case contains the word. Chinese has no spaces, so a Chinese word may also match as two
    separate parts: the text 中国电信广东 matches the word 广东电信."""
    if word in text:
        return True
    return not word.isascii() and any(word[:cut] in text and word[cut:] in text for cut in range(2, len(word)))


def has_words(text: str, typed: str) -> bool:
    """Whether the text contains all typed words, in any order and in upper or lower case."""
    text = text.casefold()
    return all(has_word(text, word) for word in words_of(typed))
