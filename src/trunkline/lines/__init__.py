"""Lines: classes of clients by carrier, region, cloud vendor or search engine, and the table that finds them.

catalogue        all built-in lines: codes, names, parents, categories
layer            one data source: its facts about all networks
compose          combines layers to a line table, and converts facts to lines
custom_lines     adds lines of operators to a table, by network or AS number
table            address → class of clients and its lines; custom lines take precedence
splice           inserts the networks of custom lines into the ranges of a table
embedded         the layers, curated lists and table of the package
known_resolvers  resolvers whose carrier is publicly known, for testing a table
table_diff       differences between two tables
coverage         how many addresses each line has
guards           whether a new table may be used without confirmation
file_comparison  compares a file with the known facts
table_file       the file format of layers and tables
ranges           the flat arrays that the engine searches
"""
