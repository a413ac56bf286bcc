"""Generates the pages in docs/reference from what a built server says about itself."""
